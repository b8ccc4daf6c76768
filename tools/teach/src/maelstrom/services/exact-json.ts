/** The prefix of a string that replaces an integer too large for a double during parsing. */
const marker = '\u0000integer:';
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const markedInteger = /"\\u0000integer:(-?\d+)"/g;

/** Parses valid JSON. Integers of 16 or more digits become opaque strings, which `stringifyExact` restores. */
export function parseExact(json: string): unknown {
  if (!/\d{16}/.test(json)) return JSON.parse(json);
  return JSON.parse(
    json.replace(stringOrNumber, (token) => (/^-?\d{16,}$/.test(token) ? JSON.stringify(marker + token) : token)),
  );
}

export function stringifyExact(value: unknown): string {
  return JSON.stringify(value).replace(markedInteger, '$1');
}

/** Returns a string that is the same for equal JSON values, whatever the order of their fields. */
export function identityOf(value: unknown): string {
  return JSON.stringify(value ?? null, (_field, inner: unknown) =>
    typeof inner === 'object' && inner !== null && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([one], [other]) => (one < other ? -1 : 1)))
      : inner,
  );
}

type Fields = Readonly<Record<string, 'term' | 'optionalTerm' | 'name' | 'optionalName' | 'any'>>;

/** The body of a call from another process is invalid, so the call was not executed. The response has status 400. */
export class InvalidCallError extends Error {}

// Validation is written by hand, because a few small bodies need no library and these routes must stay fast under heavy
// load.
export function parseCall<T>(body: unknown, fields: Fields): T {
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    throw new InvalidCallError('the body must be a JSON object');
  const values = body as Record<string, unknown>;
  const problems = Object.keys(values)
    .filter((name) => !Object.hasOwn(fields, name))
    .map((name) => `${name}: unknown property`);
  for (const [name, kind] of Object.entries(fields)) {
    const value = Object.hasOwn(values, name) ? values[name] : undefined;
    if (kind === 'term' && !(Number.isSafeInteger(value) && (value as number) >= 0))
      problems.push(`${name}: must be a non-negative integer`);
    if (kind === 'optionalTerm' && value !== undefined && !(Number.isSafeInteger(value) && (value as number) >= 0))
      problems.push(`${name}: must be a non-negative integer or omitted`);
    if (kind === 'name' && !isName(value)) problems.push(`${name}: must be a string of 1–128 characters`);
    if (kind === 'optionalName' && value !== undefined && !isName(value))
      problems.push(`${name}: must be a string of 1–128 characters or omitted`);
  }
  if (problems.length > 0) throw new InvalidCallError(problems.join('; '));
  return Object.fromEntries(Object.keys(fields).map((name) => [name, values[name]])) as T;
}

function isName(value: unknown): boolean {
  return typeof value === 'string' && value.length >= 1 && value.length <= 128;
}

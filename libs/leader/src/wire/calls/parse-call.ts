interface Kinds {
  readonly term: number;
  readonly optionalTerm: number | undefined;
  readonly name: string;
  readonly optionalName: string | undefined;
  readonly any: unknown;
}

type Fields = Readonly<Record<string, keyof Kinds>>;

/** The body of a call from another process is invalid, so the call was not executed. The response has status 400. */
export class InvalidCallError extends Error {}

// Validation is written by hand, because a few small bodies need no library and these routes must stay fast under heavy
// load.
export function parseCall<const F extends Fields>(
  body: unknown,
  fields: F,
): { readonly [Name in keyof F]: Kinds[F[Name]] };
export function parseCall<T>(body: unknown, fields: Fields): T;
export function parseCall(body: unknown, fields: Fields): unknown {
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
  return Object.fromEntries(Object.keys(fields).map((name) => [name, values[name]]));
}

function isName(value: unknown): boolean {
  return typeof value === 'string' && value.length >= 1 && value.length <= 128;
}

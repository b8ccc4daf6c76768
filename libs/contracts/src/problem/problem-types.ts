/** The registry of problem types, with the title and HTTP status that every process uses for each. */
export const problemTypes = {
  'validation-failed': { title: 'The request is not valid', status: 400 },
  'malformed-json': { title: 'The body is not acceptable JSON', status: 400 },
  'bad-request': { title: 'The request cannot be understood', status: 400 },
  'invalid-idempotency-key': { title: 'The idempotency key is not valid', status: 400 },
  'insufficient-stock': { title: 'There is not enough stock', status: 400 },
  unauthenticated: { title: 'The call is not authenticated', status: 401 },
  forbidden: { title: 'The call is not allowed', status: 403 },
  'not-found': { title: 'The resource was not found', status: 404 },
  'unknown-product': { title: 'There is no such product', status: 404 },
  'order-not-found': { title: 'There is no such order', status: 404 },
  'method-not-allowed': { title: 'The method is not allowed here', status: 405 },
  'request-timeout': { title: 'The request did not arrive in time', status: 408 },
  conflict: { title: 'The request conflicts with the current state', status: 409 },
  'price-too-high': { title: 'The order costs more than it accepts', status: 409 },
  'stale-fence': { title: 'The caller was deposed', status: 412 },
  'payload-too-large': { title: 'The body is too large', status: 413 },
  'uri-too-long': { title: 'The URL is too long', status: 414 },
  'unsupported-media-type': { title: 'The content type is not supported', status: 415 },
  'expectation-failed': { title: 'The expectation cannot be met', status: 417 },
  'not-leader': { title: 'This replica is not the leader', status: 421 },
  'key-reused': { title: 'The idempotency key belongs to another request', status: 422 },
  overloaded: { title: 'Too many requests', status: 429 },
  'headers-too-large': { title: 'The headers are too large', status: 431 },
  internal: { title: 'The server failed', status: 500 },
  'not-implemented': { title: 'The operation is not implemented', status: 501 },
  'bad-gateway': { title: 'An upstream service sent an invalid response', status: 502 },
  'no-leader': { title: 'No leader can be reached', status: 503 },
  unavailable: { title: 'The service is not available', status: 503 },
  'outcome-unknown': { title: 'The outcome is not known', status: 504 },
  'http-version-not-supported': { title: 'The HTTP version is not supported', status: 505 },
} as const satisfies Record<string, { title: string; status: number }>;

/** The short name of a problem type, which is the last part of its URI. */
export type ProblemCode = keyof typeof problemTypes;

/** The prefix of every problem type's URI. It is a URN instead of a URL, because the store has no fixed host. */
export const problemTypePrefix = 'urn:toystore:problem:';

/** Returns the URI that a problem document with this code has in its `type` member. */
export const problemTypeUri = (code: ProblemCode): string => problemTypePrefix + code;

/** Returns the code of a problem document's `type` member, or `undefined` if the type is not in the registry. */
export function problemCodeOf(type: unknown): ProblemCode | undefined {
  if (typeof type !== 'string' || !type.startsWith(problemTypePrefix)) return undefined;
  const code = type.slice(problemTypePrefix.length);
  return Object.hasOwn(problemTypes, code) ? (code as ProblemCode) : undefined;
}

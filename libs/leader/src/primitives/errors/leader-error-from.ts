import * as errors from './leader-errors.js';

/**
 * Reconstructs a `LeaderError`, with its class and fields, from the response body that another process built with
 * `toHttp`. Returns undefined if the body does not describe such an error.
 */
export function leaderErrorFrom(response: unknown): errors.LeaderError | undefined {
  const { title, detail, fields } = (response ?? {}) as Readonly<Record<string, unknown>>;
  const found = (errors as Readonly<Record<string, unknown>>)[String(title)];
  if (typeof found !== 'function' || typeof fields !== 'object' || fields === null) return undefined;
  const error = new Error(String(detail));
  Object.setPrototypeOf(error, found.prototype as object);
  return Object.assign(error, fields) as unknown as errors.LeaderError;
}

/** Returns the fields that `leaderErrorFrom` needs in addition to the standard error response. */
export function fieldsOf(error: errors.LeaderError): object {
  return { ...error };
}

/** Marks the error in a way that another copy of this package, such as its CommonJS build, recognizes. */
const mark = Symbol.for('@quorumkit/leader:non-retryable');

/**
 * Throw this error, or a subclass, from a job's method when another attempt cannot succeed. The run then ends as
 * `failed`, even if it has `retries` left. Later due times of the job are not affected.
 *
 * @example
 * ```ts
 * if (user === null) throw new NonRetryableError(`User ${run.data.userId} does not exist.`);
 * ```
 */
export class NonRetryableError extends Error {
  override name = 'NonRetryableError';

  constructor(message?: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    Object.defineProperty(this, mark, { value: true });
  }
}

export function isNonRetryable(thrown: unknown): boolean {
  return Object.hasOwn(Object(thrown) as object, mark);
}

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
}

import { HttpException } from '@nestjs/common';

// GraphQL and many exception filters send `message` to the client. It must not repeat `keys`, which may include other
// callers' tokens, or `cause`, which may name an address.

/** @internal The one cause whose message is known to contain neither. */
export class WriteLimitError extends Error {}

/**
 * Thrown by `mutate` when it could not register a write with a leader within `waitMs`, or when too many writes are in
 * flight. The write was not run, so a retry is safe. The client receives 503. `cause` gives the reason.
 */
export class ChangeRefusedError extends HttpException {
  override readonly name = 'ChangeRefusedError';
  readonly code = 'cache_change_refused';
  readonly definite = true;

  constructor(
    readonly keys: readonly string[],
    cause: Error,
  ) {
    const message = 'Nothing was changed; try again later.';
    super({ statusCode: 503, code: 'cache_change_refused', message }, 503, { cause });
    const reason = cause instanceof WriteLimitError ? cause.message : 'no leader has confirmed it';
    this.message = `The other instances cannot be notified of a write: ${reason}. ${message}`;
  }
}

/**
 * Thrown when a write was made, but no leader confirmed within `waitMs` that all instances have applied its
 * invalidation. The client receives 504.
 *
 * Do not repeat the write. Other instances may serve the old value until this instance reaches a leader and sends the
 * invalidation.
 *
 * `result` contains the value that the write function returned, and `cause` is the reason why no leader confirmed it.
 */
export class ChangeUnacknowledgedError extends HttpException {
  override readonly name = 'ChangeUnacknowledgedError';
  readonly code = 'cache_change_unacknowledged';
  readonly definite = false;

  constructor(
    /** The unconfirmed keys. They can include those of other callers, so do not send them to a client. */
    readonly keys: readonly string[],
    readonly result: unknown,
    cause: Error,
  ) {
    const message = 'The change is made; do not repeat it. Other instances may show the old value for a while.';
    super({ statusCode: 504, code: 'cache_change_unacknowledged', message }, 504, { cause });
    this.message = `No leader has confirmed the write. ${message}`;
  }
}

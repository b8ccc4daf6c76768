import { HttpException } from '@nestjs/common';

// These errors are sent to the application's clients, so addresses and keys appear only in `message`, and not in the
// HTTP response.

/**
 * Thrown by `mutate` when it could not register a write with a leader within `waitMs`, or when too many writes are in
 * flight. The write was not run, so a retry is safe. The client receives 503.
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
    this.message = `The other instances cannot be notified of a write to ${named(keys)}: ${cause.message}. ${message}`;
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
    /** The keys of the write. */
    readonly keys: readonly string[],
    readonly result: unknown,
    cause: Error,
  ) {
    const message = 'The change is made; do not repeat it. Other instances may show the old value for a while.';
    super({ statusCode: 504, code: 'cache_change_unacknowledged', message }, 504, { cause });
    this.message = `No leader has confirmed the write to ${named(keys)}: ${cause.message}. ${message}`;
  }
}

function named(keys: readonly string[]): string {
  return keys.length > 3 ? `${keys.slice(0, 3).join(', ')} and ${keys.length - 3} more` : keys.join(', ');
}

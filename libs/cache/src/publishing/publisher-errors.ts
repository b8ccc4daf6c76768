/**
 * Thrown when a {@link CachePublisher} is used before `open` or `openRecorded` has given it an epoch. If `mutate`
 * throws this error, nothing was committed.
 *
 * It is safe to retry such a write once the publisher is open.
 */
export class PublisherNotOpenError extends Error {
  override readonly name = 'PublisherNotOpenError';
  readonly code = 'cache_publisher_not_open';
  readonly definite = true;

  constructor() {
    super('The cache publisher is not open. Call publisher.open(epoch) once the data is ready; nothing was committed.');
  }
}

/**
 * Thrown when `mutationsWaitingMax` mutations are already committing or waiting for acknowledgements.
 *
 * If `definite` is true, nothing was committed, and the write can be retried later. If it is false, the error comes
 * from `invalidate`, for a write that was already committed. The subscribers are then notified, but the publisher does
 * not wait for them, so do not acknowledge the write.
 */
export class PublisherOverloadedError extends Error {
  override readonly name = 'PublisherOverloadedError';
  readonly code = 'cache_publisher_overloaded';

  constructor(
    readonly mutationsWaitingMax: number,
    readonly definite: boolean,
  ) {
    super(
      `${mutationsWaitingMax} mutations are already waiting for caches to acknowledge them (mutationsWaitingMax). ` +
        (definite
          ? 'Nothing was committed; try again later.'
          : 'Caches are being notified of this write, but may still serve the old value. Do not acknowledge the write; invalidate again later.'),
    );
  }
}

/**
 * Thrown by a {@link CachePublisher} when the application is shutting down.
 *
 * If `definite` is true, nothing was committed. If it is false, the write was committed, and subscribers may still
 * serve the old value. In that case, do not acknowledge the write, and repeat it after the restart.
 */
export class PublisherStoppedError extends Error {
  override readonly name = 'PublisherStoppedError';
  readonly code = 'cache_publisher_stopped';

  constructor(readonly definite: boolean) {
    super(
      'The cache publisher has stopped, because the application is shutting down. ' +
        (definite
          ? 'Nothing was committed; try again after the restart.'
          : 'The write was committed, but caches may still serve the old value. Do not acknowledge the write; repeat it after the restart.'),
    );
  }
}

/**
 * Thrown when the sequence of a write is not a non-negative integer. The write may have been committed, and the
 * subscribers were not notified.
 *
 * Do not acknowledge the write, and repeat it only if it is idempotent.
 */
export class UnusableSequenceError extends Error {
  override readonly name = 'UnusableSequenceError';
  readonly code = 'cache_sequence_unusable';
  readonly definite = false;

  constructor(readonly sequence: unknown) {
    super(
      `A mutation must return the sequence after its commit, a non-negative whole number; got ${String(sequence)}. Caches were not invalidated.`,
    );
  }
}

import type { CacheKey } from '../core/cache-key.js';

/**
 * Thrown when a read needs a new load while `fillsInFlightMax` loads are already in flight. Loads that have timed out
 * but are still running count towards that limit.
 *
 * No load was started, so it is safe to retry later. A cached route responds with 503.
 */
export class CacheOverloadedError extends Error {
  override readonly name = 'CacheOverloadedError';
  readonly code = 'cache_overloaded';
  readonly definite = true;

  constructor(
    readonly key: CacheKey,
    readonly fillsInFlightMax: number,
    readonly fillsAbandoned: number = 0,
  ) {
    super(
      `${key} is not cached and ${fillsInFlightMax} loads are already in flight (fillsInFlightMax)` +
        `${fillsAbandoned === 0 ? '' : `. Of these, ${fillsAbandoned} timed out (fillTimeoutMs) but did not end, so the owner or a handler is hanging`}. ` +
        'Nothing was loaded; try again later.',
    );
  }
}

/**
 * Thrown when a load takes longer than `fillTimeoutMs`. The cache aborts the load's signal, and discards its result if
 * one still arrives. The load counts against `fillsInFlightMax` until it actually ends.
 *
 * Nothing was stored, and it is safe to retry. A cached route responds with 504.
 */
export class FillTimeoutError extends Error {
  override readonly name = 'FillTimeoutError';
  readonly code = 'cache_fill_timeout';
  readonly definite = true;

  constructor(
    readonly key: CacheKey,
    readonly fillTimeoutMs: number,
  ) {
    super(
      `Loading ${key} took longer than ${fillTimeoutMs} ms (fillTimeoutMs) and was aborted. Nothing was stored. The load counts against fillsInFlightMax until it ends.`,
    );
  }
}

/**
 * Thrown when another service owns the data, and a load function, a handler or a cache-manager `set` provides a value
 * without a valid version. Nothing was stored.
 *
 * Cache the value only if the owner invalidates its key, or one of its groups, after every write that can change it. In
 * that case, wrap it in {@link versioned} or {@link absent}.
 */
export class UnversionedValueError extends Error {
  override readonly name = 'UnversionedValueError';
  readonly code = 'cache_value_unversioned';
  readonly definite = true;

  constructor(readonly key: CacheKey) {
    super(
      `The value for ${key} has no version, and another service owns the data, so the cache cannot determine whether the value predates the last invalidation. ` +
        'Do not cache this value unless that service invalidates this key, or one of its groups, after every write that can change the value. Otherwise it would be served stale, even with a version. ' +
        'If it does, use versioned(value, { epoch, sequence }) or absent({ epoch, sequence }). The epoch and the sequence are non-negative whole numbers, read in the same event loop turn as the value. Nothing was stored.',
    );
  }
}

/**
 * Thrown when {@link CoherentCache.mutate} is called on a cache whose data is owned by another service. Other processes
 * would not be notified of such a write, so it is not run. Make the write in the owning service, inside
 * {@link CachePublisher.mutate}.
 */
export class ForeignDataError extends Error {
  override readonly name = 'ForeignDataError';
  readonly code = 'cache_data_foreign';
  readonly definite = true;

  constructor(readonly owner: string) {
    super(
      `The data in this cache is owned by ${owner}, and only the owner can notify every cache of a write. ` +
        'Write the data in that service, inside CachePublisher.mutate. Nothing was changed.',
    );
  }
}

/**
 * Thrown when a load or a route tags its cache entry with an invalidation group that is not a string. Such a group
 * could never be invalidated. Ignoring it would lead to stale responses, so the read fails and nothing is stored.
 */
export class UnusableGroupsError extends Error {
  override readonly name = 'UnusableGroupsError';
  readonly code = 'cache_groups_unusable';
  readonly definite = true;

  constructor(
    readonly key: CacheKey,
    readonly groups: readonly unknown[],
  ) {
    super(
      `${key} belongs to a group whose name is not a string: ${groups.slice(0, 5).map(String).join(', ').slice(0, 200)}. Nothing was stored.`,
    );
  }
}

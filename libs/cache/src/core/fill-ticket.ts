import type { CacheKey } from './cache-key.js';
import type { Version } from './version.js';

/**
 * What has happened to a load's key since the load started:
 *
 * - `live`: nothing.
 * - `detached`: a versioned invalidation arrived, or the load is overdue. No further request joins the load. The result
 *   is stored only if its version shows that it was read after every write.
 * - `void`: the cache was emptied, or the key was invalidated without a version. The result is never stored.
 */
export type TicketState = 'live' | 'detached' | 'void';

/**
 * Identifies one load. Whether a result may be stored depends on the load's own ticket.
 *
 * A placeholder under the key would not be enough, because whichever load finishes first would fill it. For example,
 * load A starts, an invalidation removes A's placeholder, load B starts, and A's stale result fills B's placeholder.
 */
export interface FillTicket {
  readonly id: number;
  readonly key: CacheKey;
  /** The `baseTargetOf` the key, which each invalidation would otherwise compute again for each load. */
  readonly target?: CacheKey;
  /** The cache's `Session` ID when the load started. If the cache is emptied meanwhile, the result is not stored. */
  readonly session: string | undefined;
  readonly startedAt: number;
  /** The attempt number: 1 for the first load, and one more each time the load is repeated. */
  readonly attempt: number;
  /** The oldest version that the key's invalidations allowed at the load's start. The result must not be older. */
  readonly floorAtStart: Version;
  /**
   * Whether later callers may share this load. If false, as when the cache has no lease, the load serves only callers
   * that arrived before it started, and its result is not stored.
   */
  readonly shared: boolean;
  /**
   * The logical time (see `RecentChanges`) at which the load counts as started. If it is set, `fill` checks whether the
   * load's own groups have been invalidated since then. If it is not set, invalidating any group without a version
   * (`forget`) prevents the result from being stored.
   */
  readonly since?: number | undefined;
  fate: TicketState;
  /** True once a request has stopped waiting for this load, which may be hung. */
  isOverdue?: boolean;
}

/**
 * The maximum number of attempts to load a key that keeps being invalidated while it loads. After the last attempt, the
 * waiting callers receive its result, which is not cached.
 */
export const attemptsMax = 4;

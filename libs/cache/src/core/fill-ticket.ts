import type { CacheKey } from './cache-key.js';
import type { Version } from './version.js';

/**
 * What has happened to a load's key since the load started:
 *
 * - `live`: nothing.
 * - `overtaken`: a versioned invalidation arrived. The result is stored only if its version shows that it was read
 *   after that write.
 * - `void`: the cache was emptied, or the key was invalidated without a version. The result is never stored.
 */
export type TicketFate = 'live' | 'overtaken' | 'void';

/**
 * Identifies one load. Whether a result may be stored depends on the load's own ticket.
 *
 * A placeholder under the key would not be enough, because whichever load finishes first would fill it. For example,
 * load A starts, an invalidation removes A's placeholder, load B starts, and A's stale result fills B's placeholder.
 */
export interface FillTicket {
  readonly id: number;
  readonly key: CacheKey;
  /** The session in which the load started. A load that started before a flush is never stored. */
  readonly session: string | undefined;
  readonly startedAt: number;
  /** 1 for the first load, one more for each repetition. */
  readonly attempt: number;
  /** The key's minimum version when the load started. An owner that returns an older one has violated the protocol. */
  readonly floorAtStart: Version;
  /**
   * False for a private load, such as one without a lease. It serves only callers that arrived before it started, and
   * its result is not stored.
   */
  readonly shared: boolean;
  /**
   * The tick at which the load counts as started (see `RecentChanges`). If it is set, `forget` of a group does not void
   * the load, and `fill` checks the load's actual groups instead. If it is not set, `forget` of any group voids the
   * load.
   */
  readonly since?: number | undefined;
  fate: TicketFate;
}

/**
 * The first attempt plus three repetitions. After that, the waiting callers receive the last result, which is not
 * cached.
 */
export const attemptsMax = 4;

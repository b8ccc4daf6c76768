import type { CacheKey } from '../core/cache-key.js';
import type { Entry } from '../core/cache-state.js';
import type { StoreVerdict } from '../core/coherent-cache.js';
import type { CacheCounters } from './cache-counters.js';
import type { Loaded } from './loaded.js';
import type { LookUp } from './look-up-terms.js';
import type { Payload } from './response/payload.js';
import type { ServedAs, ForwardDetail } from './served-as.js';

/**
 * The function that {@link CoherentCache.fetch} calls on a miss. If `fillTimeoutMs` is set, its signal is
 * aborted after that time.
 *
 * It resolves with `{ value }`, or with `{ absent: true }` if the resource does not exist. The result may also list the
 * entry's `groups`. If another service owns the data, the result must include the `epoch` and `sequence` of the
 * {@link Version} at which the value was read.
 *
 * @example
 * ```ts
 * const load: Load<Toy> = async (signal) => {
 *   const toy = await toys.find('tux', signal);
 *   return toy === undefined ? { absent: true } : { value: toy };
 * };
 * ```
 */
export type Load<T> = (signal: AbortSignal) => Promise<Loaded<T>>;

/** The entry that a request receives, which may or may not have been stored, and how the request was served. */
export interface Served {
  readonly entry: Entry<Payload>;
  readonly as: ServedAs;
}

export interface ReadRequest {
  readonly key: CacheKey;
  readonly load: Load<unknown>;
  readonly terms: LookUp;
  readonly round: 1 | 2;
  readonly since: number;
  /** How many times this request has waited for a load whose result turned out to be too old for it. */
  readonly staleJoins: number;
  /** If the load is a retry, the invalidation groups that its previous attempt reported. */
  readonly knownGroups?: readonly CacheKey[] | undefined;
  /** True if the mode has not confirmed that the cache is up to date, so that the request must bypass it. */
  readonly isUnconfirmed?: boolean;
  /** The mode's reason why the result will not be stored. */
  readonly detail?: ForwardDetail;
  /** True if the request has waited for a load whose result could be neither stored nor shared. */
  readonly isUncacheable?: boolean;
  /** The first usable result of the overdue loads that the request has waited for. It never rejects. */
  readonly earlier?: Promise<LoadOutcome> | undefined;
  /** How long the request waits for a load, if it has already waited for an overdue one. */
  readonly waitMs?: number;
}

/** The result that all callers who wait for the same load receive. */
export interface LoadOutcome {
  readonly entry: Entry<Payload>;
  readonly verdict: StoreVerdict;
  /** True if every attempt of the load was invalidated while loading. */
  readonly isInvalidated: boolean;
  /**
   * The logical arrival time of the caller whose load function ran. It is unique, so it also identifies that caller.
   */
  readonly since: number;
  /**
   * The logical time of the load's earliest read. It precedes the caller's arrival (`since`) if the load reused a query
   * that was already in flight.
   */
  readonly firstReadAt: number;
  /** True if an invalidation group of the result was invalidated after the load started or read the group's data. */
  readonly isInChangedGroup: boolean;
  /**
   * True if even the last attempt to load returned a version older than an acknowledged invalidation. This happens when
   * the load function returns data that a Nest guard read earlier.
   */
  readonly isStaleAfterRetry: boolean;
  /** True if the result must not be given to any other caller. */
  readonly isUncacheable: boolean;
}

export interface HitDecision {
  readonly kind: 'hit' | 'stale-hit';
  readonly entry: Entry<Payload>;
}

/** Counts a hit, and returns what its request receives. */
export function countHit(counters: CacheCounters, { kind, entry }: HitDecision, now: number): Served {
  const negative = entry.kind === 'absence';
  counters[kind === 'stale-hit' ? 'staleHits' : negative ? 'negativeHits' : 'hits'] += 1;
  return { entry, as: { kind: 'hit', negative, ttlMs: entry.freshUntil - now } };
}

import type { CacheKey } from './cache-key.js';
import type { FillTicket } from './fill-ticket.js';
import { floorOf, type Floors } from './floors.js';
import { leaseInForce, type Lease } from './lease.js';
import { compareVersions, newerOf, type CompareVersions, type Version } from './version.js';

export interface FillFacts {
  readonly ticket: FillTicket;
  readonly version: Version;
  readonly floor: Version;
  readonly lease: Lease;
  /** The version of the entry that is currently stored under the key. */
  readonly held: Version | undefined;
  /**
   * Whether the key has a load in flight that requests may share. That may not be the load whose result is being
   * stored, so the rules must still check `ticket`. See `FillTicket`.
   */
  readonly placeholderUnderKey: boolean;
}

export type StoreVerdict = 'stored' | StoreRejection | 'no-room';

export type StoreRejection = 'private' | 'void' | 'session' | 'epoch' | 'floor' | 'older-than-held';

/**
 * The rules that prevent the cache from serving stale values, as one function per rule. The model checks remove them
 * one at a time, and show a history in which the cache then serves a stale value.
 */
export interface CoherenceRules {
  /** The ordering of versions, used by the other rules and for the minimum versions of keys (`Floors`). */
  compare(a: Version, b: Version): number;
  mayServe(lease: Lease, now: number): boolean;
  /** Whether an expired entry may be served while it is reloaded, or after reloading it has failed. */
  mayServeStale(lease: Lease, now: number): boolean;
  /** Whether an invalidated entry may stay in the cache as an expired entry. */
  invalidatedMayLinger(): boolean;
  /** Whether a cached entry is new enough for a client that has seen the version `minimum`. */
  meetsMinimum(held: Version, minimum: Version): boolean;
  /** Whether the result of another caller's load is new enough for a client that has seen the version `minimum`. */
  joinedMeetsMinimum(loaded: Version, minimum: Version): boolean;
  /** Whether a cached entry survives a late or duplicate invalidation. */
  outlives(held: Version, invalidated: Version): boolean;
  mayJoin(lease: Lease, ticket: FillTicket, now: number): boolean;
  /** Whether a request may share a load that is already running while the cache has no valid lease. */
  mayJoinPrivate(): boolean;
  mayStore(fill: FillFacts): StoreVerdict;
  /** Whether the waiting callers may receive this load's result. If not, the load is repeated. */
  mayAnswer(fill: FillFacts): boolean;
  /** Whether an invalidation prevents later requests from joining the load in flight. */
  invalidationEndsFlight(): boolean;
  /**
   * Whether invalidating a tag (group) prevents later requests from sharing any load in flight. A load's tags are not
   * known until it completes.
   */
  groupEndsFlights(): boolean;
  /**
   * Whether a load counts as started when its request arrived. A guard or a middleware may already have read the data.
   */
  countsFromArrival(): boolean;
  /** Whether a completed load is checked for unversioned invalidations of its tags (groups) made while it ran. */
  judgesByGroups(): boolean;
  /** Whether a caller retries if it began to share a running load after one of its tags (groups) was invalidated. */
  lateJoinerAsksAgain(): boolean;
  /** Whether invalidating a key also invalidates its variants, such as its entries for each user or language. */
  reachesVariants(): boolean;
  floorOf(floors: Floors, key: CacheKey, groups: readonly CacheKey[]): Version;
  mergeFloor(global: Version, forgotten: Version): Version;
  newSessionStartsEmpty(): boolean;
  /** Whether emptying the cache also prevents loads in flight from storing their results. */
  flushVoidsLoads(): boolean;
  /**
   * Whether a cache that has just subscribed to the data owner rejects values older than the last write announced
   * before its first lease.
   */
  firstLeaseRaisesFloor(): boolean;
  /** Whether a response applies to the cache's current subscription (`own`), given the one that sent the request. */
  isOfThisSession(own: string, requestSession: string): boolean;
  /** Whether a response comes from the same run (epoch) of the data owner that the cache registered with. */
  isOfThisEpoch(registered: number, responseEpoch: number): boolean;
  leaseCountsFrom(sentAt: number, receivedAt: number): number;
  /** Returns the margin to subtract from each lease, given the configured margin. */
  leaseMargin(configuredMs: number): number;
  /** Whether the invalidations in a heartbeat response are applied before they are acknowledged. */
  appliesAnswers(): boolean;
}

/** The reasons not to cache a loaded value, in the order in which they are checked. */
const storeRejections: Readonly<Record<StoreRejection, (fill: FillFacts, compare: CompareVersions) => boolean>> = {
  private: ({ ticket }) => !ticket.shared,
  void: ({ ticket }) => ticket.fate === 'void',
  session: ({ ticket, lease }) => lease.kind !== 'held' || ticket.session !== lease.session,
  epoch: ({ version, lease }) => lease.kind === 'held' && version.epoch !== lease.epoch,
  // A load that was invalidated in flight may still be stored if its version proves that it read after the write. For
  // frequently written keys, most hits come from such loads.
  floor: ({ version, floor }, compare) => compare(version, floor) < 0,
  'older-than-held': ({ version, held }, compare) => held !== undefined && compare(held, version) > 0,
};

/**
 * Creates the rule `mayStore`, which decides whether a loaded value may be cached.
 *
 * @param forgotten - The checks to skip. Only the model checker passes any, to show that each check is needed.
 */
export function storeRule(
  compare: CompareVersions,
  forgotten: readonly StoreRejection[] = [],
): CoherenceRules['mayStore'] {
  const reasons = (Object.keys(storeRejections) as StoreRejection[]).filter((reason) => !forgotten.includes(reason));
  return (fill) => reasons.find((reason) => storeRejections[reason](fill, compare)) ?? 'stored';
}

/**
 * Creates the rules for an ordering of versions. Only the model checks use an ordering other than `compareVersions`.
 */
export function coherenceRulesOver(compare: CompareVersions): CoherenceRules {
  return Object.freeze<CoherenceRules>({
    compare,

    // Hits need a lease. Without one, the data owner may have completed a write without notifying this cache.
    mayServe: leaseInForce,

    // An invalidated entry is removed immediately. An entry that has only expired is therefore still correct, provided
    // that the lease guarantees the delivery of invalidations.
    mayServeStale: leaseInForce,

    invalidatedMayLinger: () => false,

    meetsMinimum: (held, minimum) => compare(held, minimum) >= 0,

    joinedMeetsMinimum: (loaded, minimum) => compare(loaded, minimum) >= 0,

    outlives: (held, invalidated) => compare(held, invalidated) >= 0,

    // A load that started before an invalidation was acknowledged must not serve requests that arrive after it.
    mayJoin: (lease, ticket, now) => leaseInForce(lease, now) && ticket.fate === 'live',

    // Without a lease, requests must not share a running load. The data owner does not wait for a cache without a
    // lease, so that load may have read before a write that has since been acknowledged.
    mayJoinPrivate: () => false,

    mayStore: storeRule(compare),

    // A load that bypasses the cache serves only callers that arrived before it started, so its result is new enough.
    mayAnswer: (fill) => !fill.ticket.shared || compare(fill.version, fill.floor) >= 0,

    invalidationEndsFlight: () => true,

    // A value's tags (groups) are known only once it is loaded, so any load in flight may have the invalidated tag.
    groupEndsFlights: () => true,

    countsFromArrival: () => true,

    judgesByGroups: () => true,

    lateJoinerAsksAgain: () => true,

    reachesVariants: () => true,

    floorOf,

    mergeFloor: (global, forgotten) => newerOf(global, forgotten, compare),

    // Invalidations are lost while a cache is not subscribed, so each new subscription (session) starts empty.
    newSessionStartsEmpty: () => true,

    flushVoidsLoads: () => true,

    // A cache misses invalidations while it is not subscribed, and may later be given a value that was read back then.
    // The first lease of a new subscription therefore raises the minimum cacheable version of all keys.
    firstLeaseRaisesFloor: () => true,

    isOfThisSession: (own, requestSession) => own === requestSession,

    isOfThisEpoch: (registered, responseEpoch) => registered === responseEpoch,

    // Counting the lease from the heartbeat's send time is safe: the data owner counts from its later arrival.
    leaseCountsFrom: (sentAt) => sentAt,

    // The margin covers clock drift: if the data owner's clock runs faster, the lease expires there first.
    leaseMargin: (configuredMs) => configuredMs,

    // The data owner stops waiting once an invalidation is acknowledged, so the cache must apply it first.
    appliesAnswers: () => true,
  });
}

export const coherenceRules: CoherenceRules = coherenceRulesOver(compareVersions);

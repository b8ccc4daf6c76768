import { canonicalKey, isEntryKey, isGroup, type CacheKey } from './cache-key.js';
import {
  heldUnder,
  slotsOf,
  type Approval,
  type CoherentCacheState,
  type Entry,
  type EntryScope,
} from './cache-state.js';
import { coverageOf } from './coverage.js';
import { attemptsMax, type FillTicket } from './fill-ticket.js';
import { floorOf, raiseFloor } from './floors.js';
import { remove, removeDependents, removeEach, store } from './held-entries.js';
import { invariant } from './invariant.js';
import { baseTargetOf } from './key-spelling.js';
import { leaseInForce, sessionOf } from './lease.js';
import { isHit } from './look-up.js';
import { groupChangedSince, keyChangedSince, noteChange } from './recent-changes.js';
import { outdatedFrom, type Sources } from './sources.js';
import { classifyMiss } from './variant-miss.js';
import { compareVersions, meetsMinimum, type Version } from './version.js';

/**
 * Why a request is not a hit (RFC 9211 §2.2):
 *
 * - `uri-miss`: nothing is cached under the key.
 * - `vary-miss`: only other variants of the key are cached.
 * - `miss`: no entry was used, and the cache did not determine whether other variants exist.
 * - `stale`: the entry has expired.
 * - `request`: the request requires a newer version.
 */
export type MissReason = 'uri-miss' | 'vary-miss' | 'miss' | 'stale' | 'request';

/**
 * What the caller must do for one request:
 *
 * - `hit`: respond with the entry.
 * - `stale-hit`: respond with the expired entry. If `revalidation` is set, start that load without waiting for it.
 * - `join`: wait for a load that another request has started, and check its result with `joinSuffices`.
 * - `load`: start the load, and report its result to `fill` or `settleTicket`. Other requests may join it.
 * - `pass`: load without storing, because there is no valid lease or the request's data may predate an invalidation.
 *   With the role `runs`, start the load now. With `queued`, start it when `settleLane` returns its ticket. With
 *   `joins`, wait for it.
 * - `refuse`: reject the request, because too many loads are in flight.
 */
export type ServeDecision<V> =
  | { readonly kind: 'hit'; readonly entry: Entry<V> }
  | { readonly kind: 'stale-hit'; readonly entry: Entry<V>; readonly revalidation: FillTicket | undefined }
  | { readonly kind: 'join'; readonly ticket: FillTicket; readonly because: MissReason }
  | {
      readonly kind: 'load';
      readonly ticket: FillTicket;
      readonly because: MissReason;
      readonly lateJoinPrevented: boolean;
    }
  | {
      readonly kind: 'pass';
      readonly ticket: FillTicket;
      readonly role: 'runs' | 'queued' | 'joins';
      readonly because: MissReason;
    }
  | { readonly kind: 'refuse' };

/** When a request arrived, and the invalidation groups of its entry that are known before the load runs. */
export interface Arrival {
  /** The request's arrival time, on the logical clock that orders requests and invalidations (`RecentChanges`). */
  readonly since: number;
  readonly groups: () => readonly CacheKey[];
}

/**
 * Decides how to serve one request.
 *
 * @param minimum - The version of a write that the client has seen acknowledged. No older entry is served, even if the
 * invalidation has not arrived yet because the owner delivers it in the background.
 */
export function serve<V>(
  cache: CoherentCacheState<V>,
  key: CacheKey,
  now: number,
  minimum?: Version,
  arrival?: Arrival,
): ServeDecision<V> {
  invariant(
    isEntryKey(key),
    `this key cannot have an entry, because it names a collection or a group, or is too long: ${key}`,
  );
  const held = heldUnder(cache, key);
  if (held !== undefined && isHit(cache, held, now, minimum)) {
    slotsOf(cache, held).touch(key);
    return { kind: 'hit', entry: held };
  }

  const hasLease = leaseInForce(cache.lease, now);
  const isNewEnough = held !== undefined && meetsMinimum(held.version, minimum);
  // An invalidated entry is removed immediately. An entry that has only expired is therefore still correct, provided
  // that the lease guarantees the delivery of invalidations.
  if (isNewEnough && now < held.revalidatedUntil && hasLease) {
    slotsOf(cache, held).touch(key);
    return { kind: 'stale-hit', entry: held, revalidation: revalidate(cache, key, now, arrival) };
  }
  const because = held === undefined ? classifyMiss(cache, key) : isNewEnough ? 'stale' : 'request';
  const flight = joinableFlight(cache, key, arrival);
  if (!hasLease) return passThrough(cache, key, now, because);
  // A load that started before an invalidation was acknowledged must not serve requests that arrive after it.
  if (flight?.fate === 'live') return { kind: 'join', ticket: flight, because };
  if (cache.fillsInFlight >= cache.limits.fillsInFlightMax) return { kind: 'refuse' };
  if (isOutdated(cache, key, arrival)) return loadAlone(cache, key, now, because);

  const ticket = issueTicket(cache, { key, now, attempt: 1, shared: true, since: arrival?.since });
  const lateJoinPrevented = [...(cache.detachedFlights.get(key) ?? [])].some(({ isOverdue }) => isOverdue !== true);
  return { kind: 'load', ticket, because, lateJoinPrevented };
}

/**
 * Returns the key's load in flight, for a request to share. If one of the request's invalidation groups (tags) was
 * invalidated after that load started, it prevents the load from being shared or stored, and returns undefined.
 */
function joinableFlight<V>(cache: CoherentCacheState<V>, key: CacheKey, arrival?: Arrival): FillTicket | undefined {
  const flight = cache.flights.get(key);
  if (flight?.since === undefined || !groupChangedSince(cache.changes, flight.since, arrival?.groups() ?? noGroups))
    return flight;
  flight.fate = 'void';
  cache.flights.delete(key);
  return undefined;
}

function isOutdated<V>({ changes }: CoherentCacheState<V>, key: CacheKey, arrival: Arrival | undefined): boolean {
  if (arrival === undefined) return false;
  return keyChangedSince(changes, arrival.since, key) || groupChangedSince(changes, arrival.since, arrival.groups());
}

/** Lets one request load its own value, unless too many loads are in flight. The result is not stored or shared. */
export function loadAlone<V>(
  cache: CoherentCacheState<V>,
  key: CacheKey,
  now: number,
  because: MissReason,
): ServeDecision<V> {
  if (cache.fillsInFlight >= cache.limits.fillsInFlightMax) return { kind: 'refuse' };
  return { kind: 'pass', ticket: issueTicket(cache, { key, now, attempt: 1, shared: false }), role: 'runs', because };
}

function revalidate<V>(
  cache: CoherentCacheState<V>,
  key: CacheKey,
  now: number,
  arrival?: Arrival,
): FillTicket | undefined {
  if (cache.flights.has(key) || !leaseInForce(cache.lease, now) || cache.fillsInFlight >= cache.limits.fillsInFlightMax)
    return undefined;
  if (isOutdated(cache, key, arrival)) return undefined;
  return issueTicket(cache, { key, now, attempt: 1, shared: true, since: arrival?.since });
}

/** Returns the entry that may be served after a load has failed, if there is one, and marks it as used. */
export function serveOnError<V>(
  cache: CoherentCacheState<V>,
  key: CacheKey,
  now: number,
  minimum?: Version,
): Entry<V> | undefined {
  const held = heldUnder(cache, key);
  if (held === undefined || now >= held.onErrorUntil || !leaseInForce(cache.lease, now)) return undefined;
  if (!meetsMinimum(held.version, minimum)) return undefined;
  slotsOf(cache, held).touch(key);
  return held;
}

/**
 * Whether the result of a joined load is new enough for a caller that requires the version `minimum`. If not, call
 * `serve` once more. Any load that it returns then has started after the caller arrived, so no newer result is
 * available.
 */
export function joinSuffices(loaded: Version, minimum: Version | undefined): boolean {
  return meetsMinimum(loaded, minimum);
}

/**
 * Decides how to serve a request that bypasses the cache. It shares another request's load only if that load has not
 * started yet, because only then does the load see every write that was acknowledged before the request arrived.
 */
function passThrough<V>(
  cache: CoherentCacheState<V>,
  key: CacheKey,
  now: number,
  because: MissReason,
): ServeDecision<V> {
  const lane = cache.lanes.get(key);
  // Requests must not share the running load. The data owner does not wait for a cache without a lease, so that load
  // may have read before a write that has since been acknowledged.
  if (lane?.queued !== undefined) return { kind: 'pass', ticket: lane.queued, role: 'joins', because };
  if (cache.fillsInFlight >= cache.limits.fillsInFlightMax) return { kind: 'refuse' };
  const ticket = issueTicket(cache, { key, now, attempt: 1, shared: false });
  if (lane === undefined) {
    cache.lanes.set(key, { running: ticket, queued: undefined });
    return { kind: 'pass', ticket, role: 'runs', because };
  }
  lane.queued = ticket;
  return { kind: 'pass', ticket, role: 'queued', because };
}

/** The result of applying an invalidation to a cache. */
export interface InvalidateOutcome {
  /**
   * The effect of the invalidation:
   *
   * - `dropped`: an older entry was removed.
   * - `raised`: the key's minimum version was raised, but no older entry was cached.
   * - `unchanged`: the invalidation was late or a duplicate, and had no effect.
   */
  readonly applied: 'dropped' | 'raised' | 'unchanged';
  readonly flightsOvertaken: number;
}

/**
 * Applies an invalidation at `version` to one key, a whole collection or a group. After this function returns, no new
 * request is served a value that was read before that write. Only then may the invalidation be acknowledged.
 *
 * An entry of that version or a newer one is kept, so invalidations may arrive late, twice and in any order.
 */
export function invalidate<V>(cache: CoherentCacheState<V>, given: CacheKey, version: Version): InvalidateOutcome {
  const key = canonicalKey(given);
  const raised = raiseFloor(cache.floors, key, version);
  const coverage = coverageOf(cache, key);
  let dropped = raised ? removeDependents(cache, key) : 0;
  let flightsOvertaken = 0;
  for (const covered of coverage.held) {
    const held = heldUnder(cache, covered);
    if (held === undefined || compareVersions(held.version, version) >= 0) continue;
    remove(cache, covered);
    dropped += 1;
  }
  if (raised) for (const loading of coverage.loading) if (detachFlight(cache, loading)) flightsOvertaken += 1;
  return { applied: dropped > 0 ? 'dropped' : raised ? 'raised' : 'unchanged', flightsOvertaken };
}

/**
 * Invalidates a key without a version. It removes the entries regardless of their versions, and prevents loads in
 * flight from storing their results. Returns true if an entry was removed.
 *
 * @param olderThan - If it is given, entries of this version or a newer one are kept.
 */
export function forget<V>(cache: CoherentCacheState<V>, given: CacheKey, olderThan?: Version): boolean {
  const key = canonicalKey(given);
  const coverage = coverageOf(cache, key);
  const isOutdated = (covered: CacheKey): boolean => {
    if (olderThan === undefined) return true;
    const entry = heldUnder(cache, covered);
    return entry !== undefined && compareVersions(entry.version, olderThan) < 0;
  };
  let held = removeEach(cache, coverage.held.filter(isOutdated)) > 0;
  held = removeDependents(cache, key) > 0 || held;
  noteChange(cache.changes, key);
  for (const loading of coverage.loading) {
    const flight = cache.flights.get(loading);
    for (const detached of cache.detachedFlights.get(loading) ?? [])
      if (!isGroup(key) || detached.since === undefined) detached.fate = 'void';
    if (flight === undefined || (isGroup(key) && flight.since !== undefined)) continue;
    flight.fate = 'void';
    cache.flights.delete(loading);
  }
  return held;
}

/**
 * How long an entry is cached, and whether it is shared or private. Durations are in milliseconds. An omitted `ttlMs`
 * or `negativeTtlMs` falls back to the cache's own setting, and the two stale periods default to 0.
 */
export interface RetentionOptions {
  readonly ttlMs?: number | undefined;
  readonly negativeTtlMs?: number | undefined;
  readonly staleWhileRevalidateMs?: number | undefined;
  /** With `wrap`, this period applies only to the errors for which the option `mayHide` returns true. */
  readonly staleIfErrorMs?: number | undefined;
  readonly scope?: EntryScope | undefined;
}

interface LoadFacts {
  readonly version: Version;
  readonly groups?: readonly CacheKey[] | undefined;
  /**
   * The logical time (see `RecentChanges`) at which the load read each invalidation group's data. Groups that are not
   * listed count as read when the load started (`FillTicket.since`).
   */
  readonly groupsReadAt?: ReadonlyMap<CacheKey, number> | undefined;
  readonly sources?: Sources | undefined;
  /** The latest time at which the entry expires, whatever its TTL. */
  readonly expiresAt?: number | undefined;
  readonly approval?: Approval | undefined;
  readonly keep?: RetentionOptions | undefined;
  /** The size that counts towards `maxBytes`. `Infinity` prevents the entry from being stored. */
  readonly bytes?: number | undefined;
}

/** The result of a load: a value, or an absence, which means that the key has no value. */
export type LoadResult<V> =
  (LoadFacts & { readonly kind: 'value'; readonly value: V }) | (LoadFacts & { readonly kind: 'absence' });

export type StoreVerdict = 'stored' | StoreRejection | 'no-room';

export type StoreRejection = 'private' | 'void' | 'session' | 'epoch' | 'floor' | 'older-than-held';

export type FillDecision<V> = {
  /**
   * True if the data owner returned a version older than an invalidation that it had sent before the load started. This
   * indicates that the owner invalidates before it commits.
   */
  readonly regressed: boolean;
} & (
  | {
      /** Serve the entry to every caller that waits for this load. */
      readonly kind: 'answer';
      readonly entry: Entry<V>;
      readonly verdict: StoreVerdict;
      /** The keys of the entries that were evicted to make room. */
      readonly evicted: readonly CacheKey[];
      /** True if every attempt of the load was invalidated while loading. */
      readonly isInvalidated: boolean;
      /** True if the loaded version shows that the data owner has restarted since this cache registered with it. */
      readonly epochAhead: boolean;
    }
  /**
   * The result may predate an acknowledged write. Load again (`runs`), or wait for the load that is already in flight
   * (`joins`).
   */
  | { readonly kind: 'repeat'; readonly ticket: FillTicket; readonly role: 'runs' | 'joins' }
);

export function fill<V>(
  cache: CoherentCacheState<V>,
  ticket: FillTicket,
  result: LoadResult<V>,
  now: number,
): FillDecision<V> {
  if (isInChangedGroup(cache, ticket, result.groups, result.groupsReadAt)) ticket.fate = 'void';
  if (outdatedFrom(cache.history, result.sources) < Infinity) ticket.fate = 'void';
  // The result of a hung load must not replace that of a later one.
  if (ticket.isOverdue === true && (heldUnder(cache, ticket.key)?.readAt ?? -Infinity) > ticket.startedAt)
    ticket.fate = 'void';
  settleTicket(cache, ticket);

  const regressed = compareVersions(result.version, ticket.floorAtStart) < 0;
  // A load that bypasses the cache serves only callers that arrived before it started, so its result is new enough.
  const isInvalidated = ticket.shared && isBelowFloor(cache, ticket.key, result);
  if (isInvalidated && ticket.attempt < attemptsMax) return { ...repeatLoad(cache, ticket, now), regressed };

  const entry = toEntry(cache, ticket, result, now);
  const verdict = storeVerdict(cache, ticket, entry);
  const evicted = verdict === 'stored' ? store(cache, ticket.key, entry) : [];
  return {
    kind: 'answer',
    entry,
    verdict,
    evicted,
    isInvalidated,
    epochAhead: cache.lease.kind === 'held' && result.version.epoch > cache.lease.epoch,
    regressed,
  };
}

/** Whether `forget` invalidated one of the loaded value's invalidation groups (tags) after the request arrived. */
export function isInChangedGroup<V>(
  cache: CoherentCacheState<V>,
  { since }: FillTicket,
  groups = noGroups,
  readAt?: ReadonlyMap<CacheKey, number>,
): boolean {
  if (since === undefined) return false;
  if (readAt === undefined) return groupChangedSince(cache.changes, since, groups);
  return groups.some((group) => groupChangedSince(cache.changes, readAt.get(group) ?? since, [group]));
}

function hasRoom<V>(cache: CoherentCacheState<V>, entry: Entry<V>): boolean {
  return slotsOf(cache, entry).capacity > 0 && (entry.bytes ?? 0) <= (cache.limits.maxBytes ?? Number.MAX_VALUE);
}

function isBelowFloor<V>(cache: CoherentCacheState<V>, key: CacheKey, { version, groups }: LoadFacts): boolean {
  return compareVersions(version, floorOf(cache.floors, key, groups)) < 0;
}

/** Decides whether a loaded entry may be cached. If not, the verdict is the first reason against it. */
function storeVerdict<V>(cache: CoherentCacheState<V>, ticket: FillTicket, entry: Entry<V>): StoreVerdict {
  const { lease } = cache;
  if (!hasRoom(cache, entry)) return 'no-room';
  if (!ticket.shared) return 'private';
  if (ticket.fate === 'void') return 'void';
  if (lease.kind !== 'held' || ticket.session !== lease.session) return 'session';
  if (entry.version.epoch !== lease.epoch) return 'epoch';
  // A load that was invalidated in flight may still be stored if its version proves that it read after the write. For
  // frequently written keys, most hits come from such loads.
  if (isBelowFloor(cache, ticket.key, entry)) return 'floor';
  const held = heldUnder(cache, ticket.key);
  if (held !== undefined && compareVersions(held.version, entry.version) > 0) return 'older-than-held';
  return 'stored';
}

/**
 * Tries to store a value that the cache did not load itself. The value may predate an invalidation, so it is stored
 * only if its version proves that it is new enough.
 */
export function offer<V>(
  cache: CoherentCacheState<V>,
  key: CacheKey,
  result: LoadResult<V>,
  now: number,
): StoreVerdict {
  const session = sessionOf(cache.lease);
  const floorAtStart = floorOf(cache.floors, key);
  const ticket: FillTicket = {
    id: 0,
    key,
    session,
    startedAt: now,
    attempt: 1,
    floorAtStart,
    shared: true,
    fate: 'detached',
  };
  const entry = toEntry(cache, ticket, result, now);
  const verdict = storeVerdict(cache, ticket, entry);
  if (verdict === 'stored') store(cache, key, entry);
  return verdict;
}

/** Lets the next request start another load instead of sharing this one, whose result can still be stored. */
export function setAside<V>(cache: CoherentCacheState<V>, ticket: FillTicket): void {
  if (cache.flights.get(ticket.key) === ticket) ticket.isOverdue = detachFlight(cache, ticket.key);
}

/**
 * Advances a key's queue of loads that bypass the cache, which run one at a time. Call this after `fill` or `settleTicket`
 * of such a load. It returns the queued load, if there is one, which the caller must start now.
 */
export function settleLane<V>(cache: CoherentCacheState<V>, ticket: FillTicket): FillTicket | undefined {
  const lane = cache.lanes.get(ticket.key);
  if (lane === undefined || lane.running !== ticket) return undefined;
  if (lane.queued === undefined) {
    cache.lanes.delete(ticket.key);
    return undefined;
  }
  lane.running = lane.queued;
  lane.queued = undefined;
  return lane.running;
}

function repeatLoad<V>(cache: CoherentCacheState<V>, previous: FillTicket, now: number) {
  const current = cache.flights.get(previous.key);
  if (current !== undefined) return { kind: 'repeat', ticket: current, role: 'joins' } as const;
  const { key, since } = previous;
  const shared = leaseInForce(cache.lease, now) && !(since !== undefined && keyChangedSince(cache.changes, since, key));
  const ticket = issueTicket(cache, { key, now, attempt: previous.attempt + 1, shared, since });
  return { kind: 'repeat', ticket, role: 'runs' } as const;
}

function toEntry<V>(cache: CoherentCacheState<V>, ticket: FillTicket, result: LoadResult<V>, now: number): Entry<V> {
  const { limits } = cache;
  const { ttlMs, negativeTtlMs, staleWhileRevalidateMs = 0, staleIfErrorMs = 0, scope = 'shared' } = result.keep ?? {};
  const lifetimeMs =
    result.kind === 'value'
      ? Math.min(ttlMs ?? Infinity, limits.maxTtlMs)
      : Math.min(negativeTtlMs ?? Infinity, limits.negativeTtlMs);
  const freshUntil = Math.min(now + lifetimeMs, result.expiresAt ?? Infinity);
  const facts = {
    version: result.version,
    // The value was read no earlier than the start of its load, so its age counts from then. Its TTL counts from now.
    readAt: ticket.startedAt,
    freshUntil,
    revalidatedUntil: freshUntil + staleWhileRevalidateMs,
    onErrorUntil: freshUntil + staleIfErrorMs,
    groups: result.groups ?? noGroups,
    scope,
    ...(result.sources !== undefined && { sources: result.sources }),
    ...(result.approval !== undefined && { approval: result.approval }),
    ...(result.bytes !== undefined && { bytes: result.bytes }),
  };
  return result.kind === 'value' ? { kind: 'value', value: result.value, ...facts } : { kind: 'absence', ...facts };
}

const noGroups: readonly CacheKey[] = Object.freeze([]);

/** Counts a new load, and lets later requests join it if it is shared. */
function issueTicket<V>(
  cache: CoherentCacheState<V>,
  load: { key: CacheKey; now: number; attempt: number; shared: boolean; since?: number | undefined },
): FillTicket {
  const { key, now: startedAt, attempt, shared, since } = load;
  cache.fillsInFlight += 1;
  const id = ++cache.lastTicketId;
  const target = baseTargetOf(key);
  if (target !== key) cache.hasVariants = true;
  const session = sessionOf(cache.lease);
  const floorAtStart = floorOf(cache.floors, key);
  const ticket: FillTicket = {
    id,
    key,
    target,
    session,
    startedAt,
    attempt,
    floorAtStart,
    shared,
    since,
    fate: 'live',
  };
  if (shared) cache.flights.set(key, ticket);
  return ticket;
}

/** Ends a load, as `fill` does. Call this if the load has failed: nothing is cached, and its callers get the error. */
export function settleTicket<V>(cache: CoherentCacheState<V>, ticket: FillTicket): void {
  cache.fillsInFlight -= 1;
  // Remove only this load from `flights`, because a later load may have replaced it under the key.
  if (cache.flights.get(ticket.key) === ticket) cache.flights.delete(ticket.key);
  const detached = cache.detachedFlights.get(ticket.key);
  if (detached?.delete(ticket) === true && detached.size === 0) cache.detachedFlights.delete(ticket.key);
}

/** Prevents later requests from joining the key's load in flight. Returns false if there is none. */
function detachFlight<V>(cache: CoherentCacheState<V>, key: CacheKey): boolean {
  const flight = cache.flights.get(key);
  if (flight === undefined) return false;
  flight.fate = 'detached';
  cache.flights.delete(key);
  cache.detachedFlights.getOrInsert(key, new Set()).add(flight);
  return true;
}

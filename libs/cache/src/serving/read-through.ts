import { AsyncResource } from 'node:async_hooks';

import type { CacheKey } from '../core/cache-key.js';
import { heldUnder, type Entry } from '../core/cache-state.js';
import type { StoreVerdict } from '../core/coherence-rules.js';
import {
  fill,
  isInChangedGroup,
  joinSuffices,
  loadAlone,
  passThrough,
  serve,
  serveOnError,
  settleLane,
  type FillDecision,
  type MissReason,
  type ServeDecision,
} from '../core/coherent-cache.js';
import type { FillTicket } from '../core/fill-ticket.js';
import { remove } from '../core/held-entries.js';
import { invariant, unreachable } from '../core/invariant.js';
import { leaseInForce } from '../core/lease.js';
import { arrive } from './arrival.js';
import { CacheOverloadedError, FillTimeoutError } from './cache-errors.js';
import type { CacheRuntime } from './cache-runtime.js';
import { currentLoad, currentWrite, type LoadScope } from './call-context.js';
import { compareResults, compareWithError, inconclusive } from './difference.js';
import type { FollowedDatabase } from './followed-database.js';
import { groupKeys } from './group-keys.js';
import { UnshareableResponse } from './response/unshareable-response.js';
import type { Payload } from './response/payload.js';
import { loadInTime } from './load-in-time.js';
import type { Loaded } from './loaded.js';
import type { LookUp } from './look-up-terms.js';
import { reasonOf, type OutcomeReason } from './past-requests.js';
import { performLoad, type PerformedLoad } from './perform-load.js';
import type { ServedAs } from './served-as.js';
import { compareWithLoad, isSampled, verify } from './verification.js';

export type { LookUp };

/**
 * The function that {@link CoherentCache.fetch} calls on a miss. Its signal is aborted after `fillTimeoutMs`.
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

/** The result that all callers who wait for the same load receive. */
interface LoadOutcome {
  readonly entry: Entry<Payload>;
  readonly verdict: StoreVerdict;
  readonly overtaken: boolean;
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

interface ReadRequest {
  readonly key: CacheKey;
  readonly load: Load<unknown>;
  readonly how: LookUp;
  readonly round: 1 | 2;
  readonly since: number;
  /** How many times this request has waited for a load whose result turned out to be too old for it. */
  readonly staleJoins: number;
  /** If the load is a retry, the invalidation groups that its previous attempt reported. */
  readonly knownGroups?: readonly CacheKey[] | undefined;
  /** True if no poll of the database for recent writes has confirmed that the cache is up to date. */
  readonly isUnconfirmed?: boolean;
  /** The key's collection has had so few hits that its results are not stored. */
  readonly isPaused?: boolean;
  /** True if the request has waited for a load whose result could be neither stored nor shared. */
  readonly isUncacheable?: boolean;
}

/** A request whose load may start later, and the async context in which it has to run, for example for nestjs-cls. */
interface QueuedRequest {
  readonly request: ReadRequest;
  readonly context: AsyncResource;
}

/** `bypass` runs a load that the cache takes no part in, so it does not count towards `fillsInFlightMax`. */
type Decision = ServeDecision<Payload> | { readonly kind: 'bypass' };

interface Forwarding {
  readonly because: MissReason;
  readonly collapsed: boolean;
  /** If the caller shares another caller's load, the logical time at which that load started. */
  readonly joinedSince?: number | undefined;
  readonly detail?: Extract<ServedAs, { kind: 'forward' }>['detail'];
}

/**
 * The verdicts on caching a loaded value that give no reason to think it stale. The value was stored, or it was not
 * stored because the load bypassed the cache (`private`) or the cache has no room.
 */
const nonStaleVerdicts: ReadonlySet<StoreVerdict> = new Set(['stored', 'private', 'no-room']);

/** After this many shared loads have turned out to be too old for a caller, the caller runs its own load. */
const staleJoinsMax = 2;

/**
 * Carries out the decisions of the state machine in `core/`. It runs loads, lets concurrent callers share them, and
 * repeats those that were invalidated while loading.
 */
export class ReadThrough {
  private readonly outcomes = new Map<number, Promise<LoadOutcome>>();
  private readonly starters = new Map<number, () => void>();
  /** For each queued load, by ticket id, the request that arrived last. That request's load function will run. */
  private readonly latest = new Map<number, QueuedRequest>();
  /** The keys of paused collections for which a load is running that has not waited for a poll. */
  private readonly unpolledLoads = new Set<CacheKey>();

  constructor(private readonly runtime: CacheRuntime) {}

  /**
   * Serves a key from the cache or through `load`. It returns synchronously if it does not have to wait, and rejects if
   * `load` rejects.
   */
  lookUp(key: CacheKey, load: Load<unknown>, how: LookUp = {}): Served | Promise<Served> {
    const { runtime } = this;
    const since = (runtime.state.rules.countsFromArrival() ? how.since : undefined) ?? arrive(runtime);
    const outer = currentLoad();
    const terms = outer === undefined ? how : { ...how, minimum: outer.minimumFor(runtime, how.minimum) };
    const request: ReadRequest = { key, load, how: terms, round: 1, since, staleJoins: 0 };
    const served =
      runtime.database === undefined ? this.respond(request) : this.afterBarrier(runtime.database, request);
    if (served instanceof Promise) return this.recordOutcomeOf(key, served, outer);
    this.note(key, reasonOf(served.as));
    outer?.read(runtime, served.entry);
    return served;
  }

  /**
   * Serves the request once a poll of the database has invalidated the entries of all earlier commits. Misses wait for
   * the poll too, because otherwise the next poll would report an earlier write and remove the new entry.
   */
  private afterBarrier(database: FollowedDatabase, given: ReadRequest): Served | Promise<Served> {
    const isRoute = given.how.request !== undefined;
    // Caching may be paused because of a low hit rate. For a route, the interceptor has already checked that.
    const isPaused = !isRoute && database.isPaused(given.key);
    // A paused call saves the poll, unless its key is already loading. Concurrent calls need it to share a load safely.
    const skipsPoll = isPaused && !this.unpolledLoads.has(given.key);
    if (skipsPoll) this.unpolledLoads.add(given.key);
    const barrier = !skipsPoll && (database.isInWrite || database.barrier(given.since, given.how.maxStalenessMs));
    // For a route, the poll for database writes starts when the request arrives, so it has usually completed by now.
    if (isRoute && barrier === true) return this.respond(given);
    return Promise.resolve(barrier).then(async (isConfirmed) => {
      const tick = arrive(this.runtime);
      try {
        const served = await this.respond({ ...given, isUnconfirmed: !isConfirmed, isPaused });
        if (!isRoute) database.readEntry(served.entry, tick);
        return served;
      } finally {
        if (skipsPoll) this.unpolledLoads.delete(given.key);
      }
    });
  }

  private async recordOutcomeOf(
    key: CacheKey,
    pending: Promise<Served>,
    outer: LoadScope | undefined,
  ): Promise<Served> {
    try {
      const served = await pending;
      this.note(key, reasonOf(served.as));
      outer?.read(this.runtime, served.entry);
      return served;
    } catch (error) {
      this.note(key, reasonOfError(error));
      throw error;
    }
  }

  private note(key: CacheKey, reason: OutcomeReason): void {
    this.runtime.past.note(key, reason, this.runtime.scheduler.now());
  }

  private respond(request: ReadRequest): Served | Promise<Served> {
    const { key, how } = request;
    const { state, scheduler, counters, config, advice, database } = this.runtime;
    const now = scheduler.now();
    const { decision, detail } = this.decide(request, now);
    if (decision.kind !== 'hit') advice.cached(key);
    if ('because' in decision && decision.because === 'request') counters.belowMinimum += 1;
    switch (decision.kind) {
      case 'hit':
      case 'stale-hit': {
        const { entry } = decision;
        const negative = entry.kind === 'absence';
        if (decision.kind === 'stale-hit' && decision.revalidation !== undefined)
          this.revalidate(decision.revalidation, request);
        const isDue = database?.isCheckDue(entry, now) === true;
        if (isDue && database.isOnProbation(entry)) return this.replaced(entry, request, database);
        counters[decision.kind === 'stale-hit' ? 'staleHits' : negative ? 'negativeHits' : 'hits'] += 1;
        const served: Served = { entry, as: { kind: 'hit', negative, ttlMs: entry.freshUntil - now } };
        const isCheckDue = isDue && decision.kind === 'hit';
        if (!isCheckDue) database?.hit(entry);
        if (!isCheckDue && (decision.kind !== 'hit' || !isSampled(this.runtime, how.request))) return served;
        return this.verified(served, request, isCheckDue ? database : undefined);
      }
      case 'join':
        counters.collapsed += 1;
        return this.joined(decision.ticket, decision.because, request);
      case 'load':
        counters.misses += 1;
        if (decision.lateJoinPrevented) counters.lateJoinsPrevented += 1;
        return this.forwarded(
          this.start(decision.ticket, request),
          { because: decision.because, collapsed: false },
          request,
        );
      case 'pass': {
        const { ticket, role, because } = decision;
        counters[detail === 'lease' ? 'passes' : detail === 'write' ? 'bypasses' : 'misses'] += 1;
        if (role === 'joins') counters.collapsed += 1;
        if (request.since > (this.latest.get(ticket.id)?.request.since ?? Infinity)) this.markLatest(ticket, request);
        const outcome =
          role === 'runs'
            ? this.start(ticket, request)
            : role === 'queued'
              ? this.queue(ticket, request)
              : this.outcomeOf(ticket);
        return this.forwarded(outcome, { because, collapsed: role === 'joins', detail }, request);
      }
      case 'bypass':
        return this.bypassed(request, detail);
      case 'refuse':
        // Without the suspension, the request might have been a hit.
        if (database?.isSuspended(how.routeOptions ?? key) === true) return this.bypassed(request, undefined);
        counters.refused += 1;
        return this.forwarded(
          Promise.reject(new CacheOverloadedError(key, config.fillsInFlightMax, state.fillsAbandoned)),
          { because: 'stale', collapsed: false },
          request,
        );
      default:
        return unreachable(decision);
    }
  }

  /**
   * Compares a cache hit with a fresh load. If `database` is given, this is the periodic check of entries read from SQL
   * tables, and a mismatch makes the request load again. Without `database`, it implements the `verify` option.
   */
  private async verified(
    served: Served,
    request: ReadRequest,
    database: FollowedDatabase | undefined,
  ): Promise<Served> {
    const { runtime } = this;
    const load = (): Promise<PerformedLoad> =>
      performLoad(runtime, request, AbortSignal.timeout(runtime.config.fillTimeoutMs));
    const hit = { key: request.key, entry: served.entry, how: request.how, load };
    if (database === undefined) return verify(runtime, hit).then(() => served);
    const isValid = await database.check(hit.key, hit.entry, request.since, () => compareWithLoad(runtime, hit));
    if (isValid) return served;
    if (heldUnder(runtime.state, hit.key) === hit.entry) remove(runtime.state, hit.key);
    return this.respond(request);
  }

  /** Serves a request during a probation. It is an ordinary miss, whose result is compared with the previous one. */
  private async replaced(previous: Entry<Payload>, request: ReadRequest, database: FollowedDatabase): Promise<Served> {
    const { key, how, since } = request;
    remove(this.runtime.state, key);
    const pending = Promise.resolve(this.respond(request));
    // A result that was not stored may have been read before a write that the previous one reflects.
    const compare = ({ entry, as }: Served) =>
      as.kind === 'forward' && as.verdict === 'stored' ? compareResults(previous, entry, how) : inconclusive;
    await database.check(key, previous, since, () => pending.then(compare, compareWithError));
    return pending;
  }

  /** Runs the request's own load as it would run without the cache, except that `fillTimeoutMs` applies. */
  private bypassed(request: ReadRequest, detail: Forwarding['detail']): Promise<Served> {
    const { counters, scheduler } = this.runtime;
    const { since, how } = request;
    counters[detail === 'database' ? 'passes' : detail === 'paused' ? 'bypasses' : 'misses'] += 1;
    const now = scheduler.now();
    const outcome = loadInTime(this.runtime, undefined, request).then(
      ({ groups = [], isUncacheable = false, ...result }): LoadOutcome => ({
        entry: {
          ...result,
          groups,
          scope: how.keep?.scope ?? 'shared',
          readAt: now,
          freshUntil: now,
          revalidatedUntil: now,
          onErrorUntil: now,
        },
        verdict: 'private',
        overtaken: false,
        since,
        firstReadAt: since,
        isInChangedGroup: false,
        isStaleAfterRetry: false,
        isUncacheable,
      }),
    );
    return this.forwarded(outcome, { because: 'miss', collapsed: false, detail }, request);
  }

  /** Decides how to serve the request. If it bypasses the cache (`pass` or `bypass`), `detail` gives the reason. */
  private decide(request: ReadRequest, now: number): { decision: Decision; detail: Forwarding['detail'] } {
    const { key, how, since } = request;
    const { state, instances, database } = this.runtime;
    if (currentWrite(this.runtime) !== undefined || database?.isInWrite === true)
      return { decision: loadAlone(state, key, now, 'miss'), detail: 'write' };
    if (request.isUnconfirmed === true)
      return { decision: { kind: 'bypass' }, detail: request.isPaused === true ? 'paused' : 'database' };
    if (request.isUncacheable === true) return { decision: { kind: 'bypass' }, detail: 'uncacheable' };
    // The caller holds a database connection, and the load in flight may be waiting for one. Joining it could deadlock.
    if (database?.isInTransaction === true && state.flights.has(key))
      return { decision: loadAlone(state, key, now, 'miss'), detail: undefined };
    if (request.staleJoins >= staleJoinsMax)
      return { decision: loadAlone(state, key, now, 'miss'), detail: 'overtaken' };
    if (instances?.holdOffs.covers(key) === true)
      return { decision: passThrough(state, key, now, 'miss'), detail: 'changing' };
    const arrival = { since, groups: () => groupKeys(key, how.groups) };
    const decision = serve(state, key, now, how.minimum, how.miss, arrival);
    return { decision, detail: decision.kind === 'pass' && leaseInForce(state.lease, now) ? 'overtaken' : 'lease' };
  }

  /**
   * Waits for another caller's load. That load started before this request, so its result may be below the request's
   * minimum version. The request then looks the key up once more, and accepts the second result.
   */
  private async joined(ticket: FillTicket, because: MissReason, request: ReadRequest): Promise<Served> {
    const served = await this.forwarded(
      this.outcomeOf(ticket),
      { because, collapsed: true, joinedSince: ticket.since },
      request,
    );
    if (request.round === 2 || joinSuffices(this.runtime.state, served.entry.version, request.how.minimum))
      return served;
    return await this.respond({ ...request, round: 2 });
  }

  /**
   * Reloads an expired entry in the background, after the caller has been served. If the load fails, the entry is left
   * unchanged.
   */
  private revalidate(ticket: FillTicket, request: ReadRequest): void {
    this.start(ticket, request).catch(() => {
      // The failure has already been counted in `loadErrors`. The next request loads again, or reports the error.
    });
  }

  private async forwarded(
    pending: Promise<LoadOutcome>,
    forwarding: Forwarding,
    request: ReadRequest,
  ): Promise<Served> {
    const { key, how, since } = request;
    const { changes, rules } = this.runtime.state;
    const { anyGroupAt } = changes;
    try {
      const { entry, verdict, overtaken, ...load } = await pending;
      if (load.isUncacheable && load.since !== since) return await this.respond({ ...request, isUncacheable: true });
      // A load reports its invalidation groups only when it finishes. If one was invalidated before this caller joined
      // the load, the result is too old for this caller.
      const isLate = load.isInChangedGroup && anyGroupAt > load.firstReadAt && rules.lateJoinerAsksAgain();
      if (load.since < since && (isLate || load.isStaleAfterRetry))
        return await this.respond({ ...request, staleJoins: request.staleJoins + 1 });
      if (forwarding.collapsed && verdict === 'stored') this.runtime.database?.hit(entry);
      const isUncacheable = load.isUncacheable && forwarding.detail !== 'write' && request.isUnconfirmed !== true;
      const detail = isUncacheable
        ? 'uncacheable'
        : (forwarding.detail ?? (request.isPaused === true ? 'paused' : overtaken ? 'overtaken' : undefined));
      return {
        entry,
        as: { kind: 'forward', because: forwarding.because, verdict, collapsed: forwarding.collapsed, detail },
      };
    } catch (error) {
      const { state, scheduler, counters, database } = this.runtime;
      // The error of a shared load, such as a 404, may predate a write that this caller must see. The invalidation
      // groups (tags) of a failed load are unknown, so assume that an invalidation of any group affects it.
      const mayBeStale =
        forwarding.joinedSince !== undefined && (database !== undefined || anyGroupAt > forwarding.joinedSince);
      if (mayBeStale && !(error instanceof UnshareableResponse || error instanceof FillTimeoutError))
        return await this.respond({ ...request, staleJoins: staleJoinsMax });
      const now = scheduler.now();
      // Without a successful database poll, even an unexpired entry may be stale, so it needs `staleIfErrorMs`.
      const isAllowed = request.isUnconfirmed !== true || (how.keep?.staleIfErrorMs ?? 0) > 0;
      const held = isAllowed && how.mayHide?.(error) === true ? serveOnError(state, key, now, how.minimum) : undefined;
      if (held === undefined) throw error;
      counters.staleOnError += 1;
      return { entry: held, as: { kind: 'stale-on-error', ttlMs: held.freshUntil - now } };
    }
  }

  private outcomeOf(ticket: FillTicket): Promise<LoadOutcome> {
    const outcome = this.outcomes.get(ticket.id);
    invariant(outcome !== undefined, `load ${ticket.id} can be joined, so it runs or waits for its turn`);
    return outcome;
  }

  private start(ticket: FillTicket, request: ReadRequest): Promise<LoadOutcome> {
    return this.remember(ticket, this.perform(ticket, request));
  }

  /**
   * Queues a load that bypasses the cache (for example, without a lease) until the key's running load ends. The waiting
   * callers share it. It runs the last caller's load function, because an earlier caller's function may return data
   * that its guards or middleware read before the later callers arrived.
   */
  private queue(ticket: FillTicket, request: ReadRequest): Promise<LoadOutcome> {
    const turn = new Promise<void>((resolve) => this.starters.set(ticket.id, resolve));
    this.markLatest(ticket, request);
    return this.remember(
      ticket,
      turn.then(() => this.performLatest(ticket)),
    );
  }

  private markLatest(ticket: FillTicket, request: ReadRequest): void {
    this.latest.set(ticket.id, { request, context: new AsyncResource('CoherentCacheLoad') });
  }

  private performLatest(ticket: FillTicket): Promise<LoadOutcome> {
    const latest = this.latest.get(ticket.id);
    invariant(latest !== undefined, `load ${ticket.id} was queued for a request`);
    this.latest.delete(ticket.id);
    return latest.context.runInAsyncScope(() => this.perform(ticket, latest.request));
  }

  private remember(ticket: FillTicket, outcome: Promise<LoadOutcome>): Promise<LoadOutcome> {
    this.outcomes.set(ticket.id, outcome);
    return outcome;
  }

  private async perform(ticket: FillTicket, request: ReadRequest): Promise<LoadOutcome> {
    try {
      const result = await loadInTime(this.runtime, ticket, request);
      // `fill` is synchronous, so no invalidation can run between its checks and the storing of the result.
      const decision = fill(this.runtime.state, ticket, result, this.runtime.scheduler.now());
      return await this.conclude(decision, ticket, request, result);
    } finally {
      this.outcomes.delete(ticket.id);
      const next = settleLane(this.runtime.state, ticket);
      if (next !== undefined) this.releaseQueued(next);
    }
  }

  private conclude(
    decision: FillDecision<Payload>,
    ticket: FillTicket,
    request: ReadRequest,
    { groups, groupsReadAt, isUncacheable }: PerformedLoad,
  ): LoadOutcome | Promise<LoadOutcome> {
    const { counters } = this.runtime;
    if (decision.regressed) counters.regressions += 1;
    if (decision.kind === 'repeat') {
      counters.staleFillsPrevented += 1;
      if (decision.role === 'joins') return this.outcomeOf(decision.ticket);
      return this.start(decision.ticket, { ...request, knownGroups: groups });
    }
    if (decision.evicted !== undefined) counters.evictions += decision.evictions ?? 1;
    if (decision.overtaken) counters.overtaken += 1;
    if (!nonStaleVerdicts.has(decision.verdict)) counters.staleFillsPrevented += 1;
    if (decision.epochAhead) this.runtime.onEpochAhead();
    const { entry, verdict, overtaken, regressed } = decision;
    return {
      entry,
      verdict,
      overtaken,
      since: request.since,
      isUncacheable: isUncacheable === true,
      firstReadAt: Math.min(request.since, ...(groupsReadAt?.values() ?? [])),
      isInChangedGroup: isInChangedGroup(this.runtime.state, ticket, entry.groups, groupsReadAt),
      isStaleAfterRetry: regressed && verdict !== 'stored' && ticket.attempt > 1,
    };
  }

  private releaseQueued(ticket: FillTicket): void {
    const begin = this.starters.get(ticket.id);
    this.starters.delete(ticket.id);
    begin?.();
  }
}

function reasonOfError(error: unknown): OutcomeReason {
  if (error instanceof UnshareableResponse) return 'for-one';
  return error instanceof CacheOverloadedError ? 'overloaded' : 'failed';
}

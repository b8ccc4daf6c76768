import { AsyncResource } from 'node:async_hooks';

import type { CacheKey } from '../core/cache-key.js';
import type { Entry } from '../core/cache-state.js';
import {
  fill,
  isInChangedGroup,
  joinSuffices,
  loadAlone,
  serve,
  serveOnError,
  setAside,
  settleLane,
  type FillDecision,
  type MissReason,
  type ServeDecision,
  type StoreVerdict,
} from '../core/coherent-cache.js';
import type { FillTicket } from '../core/fill-ticket.js';
import { invariant, unreachable } from '../core/invariant.js';
import { leaseInForce } from '../core/lease.js';
import { outdatedFrom } from '../core/sources.js';
import { listedKeyOf, type StoredKey } from '../core/stored-key.js';
import { arrive } from './arrival.js';
import { CacheOverloadedError, FillTimeoutError } from './cache-errors.js';
import type { Reader } from './cache-mode.js';
import type { CacheRuntime } from './cache-runtime.js';
import { currentLoad, isInWrite, type LoadScope } from './call-context.js';
import type { Comparison } from './difference.js';
import { groupKeys } from './group-keys.js';
import {
  type ReadRequest,
  type HitDecision,
  type Served,
  type Load,
  type LoadOutcome,
  countHit,
} from './read-request.js';
import { UnshareableResponse } from './response/unshareable-response.js';
import type { Payload } from './response/payload.js';
import { loadInTime, SupersededError } from './load-in-time.js';
import { dependentTtlOf, type LookUp } from './look-up-terms.js';
import { beginNestedRead, inheritExpiry, inheritSources, type EndRead } from './nested-reads.js';
import { reasonOf, type OutcomeReason } from './past-requests.js';
import type { PerformedLoad } from './perform-load.js';
import { counterOf, type ForwardDetail } from './served-as.js';
import {
  FailedLoad,
  Overdue,
  replacementFor,
  waitForOwn,
  waitForShared,
  type LoadStart,
  type SharedLoad,
} from './shared-load.js';
import { compareWithLoad, isSampled, verify } from './verification.js';

export type { Load, LookUp, Served };

/** A request whose load may start later, and the async context in which it has to run, for example for nestjs-cls. */
interface QueuedRequest {
  readonly runner: ReadRequest;
  readonly context: AsyncResource;
}

/** `bypass` runs a load that the cache takes no part in, so it does not count towards `fillsInFlightMax`. */
type Decision = ServeDecision<Payload> | { readonly kind: 'bypass' };

interface Forwarding {
  readonly because: MissReason;
  readonly collapsed: boolean;
  /** If the caller shares another caller's load, the logical time at which that load started. */
  readonly joinedSince?: number | undefined;
  readonly detail?: ForwardDetail;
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
export class ReadThrough implements Reader {
  private readonly loads = new Map<number, SharedLoad>();
  private readonly starters = new Map<number, (waitMs: number | undefined) => void>();
  /** For each queued load, by ticket id, the request that arrived last. That request's load function will run. */
  private readonly latest = new Map<number, QueuedRequest>();

  constructor(private readonly runtime: CacheRuntime) {}

  /**
   * Serves a key from the cache or through `load`. It returns synchronously if it does not have to wait, and rejects if
   * `load` rejects.
   */
  lookUp(key: StoredKey, load: Load<unknown>, given: LookUp = {}): Served | Promise<Served> {
    const { runtime } = this;
    // A load counts as started when its request arrived, because a guard or a middleware may already have read the data.
    const since = given.since ?? arrive(runtime);
    // A route's lookup is inside the scope of its own request, which is no load.
    const outer = given.routeOptions === undefined ? currentLoad() : undefined;
    outer?.inheritTtl(dependentTtlOf(given));
    const terms = outer === undefined ? given : { ...given, minimum: outer.minimumFor(runtime, given.minimum) };
    const request: ReadRequest = { key, load, terms, round: 1, since, staleJoins: 0 };
    const endRead = outer && beginNestedRead(runtime, key);
    const served = runtime.mode.read(request, this);
    if (!(served instanceof Promise)) return this.record(key, served, endRead);
    return served.then(
      (found) => this.record(key, found, endRead),
      (error: unknown) => {
        this.note(key, reasonOfError(error));
        endRead?.(undefined);
        throw error;
      },
    );
  }

  private record(key: CacheKey, served: Served, endRead: EndRead | undefined): Served {
    this.note(key, reasonOf(served.as));
    endRead?.(served.entry);
    return served;
  }

  private note(key: CacheKey, reason: OutcomeReason): void {
    this.runtime.past.note(key, reason, this.runtime.scheduler.now());
  }

  respond(request: ReadRequest): Served | Promise<Served> {
    const { key, terms } = request;
    const { state, scheduler, counters, config, advice, mode } = this.runtime;
    const now = scheduler.now();
    const { decision, detail } = this.decide(request, now);
    if (decision.kind !== 'hit') advice.cached(key);
    if ('because' in decision && decision.because === 'request') counters.belowMinimum += 1;
    switch (decision.kind) {
      case 'hit':
      case 'stale-hit': {
        const serveHeld = (): Served | Promise<Served> =>
          mode.checkHit(decision, request, now, this) ?? this.hit(decision, request, now);
        if (decision.kind === 'hit' || decision.revalidation === undefined) return serveHeld();
        return this.revalidate(decision.revalidation, request, serveHeld);
      }
      case 'join':
        counters.collapsed += 1;
        return this.joined(decision.ticket, decision.because, request);
      case 'load':
        counters.misses += 1;
        if (decision.lateJoinPrevented) counters.lateJoinsPrevented += 1;
        return this.forwarded(
          waitForOwn(this.start(decision.ticket, request), request),
          { because: decision.because, collapsed: false },
          request,
        );
      case 'pass': {
        const { ticket, role, because } = decision;
        counters[counterOf(detail)] += 1;
        if (role === 'joins') counters.collapsed += 1;
        if (request.since > (this.latest.get(ticket.id)?.runner.since ?? Infinity)) this.markLatest(ticket, request);
        if (role === 'queued') this.queue(ticket, request);
        const outcome =
          role === 'runs' ? waitForOwn(this.start(ticket, request), request) : this.waitFor(ticket, request);
        return this.forwarded(outcome, { because, collapsed: role === 'joins', detail }, request);
      }
      case 'bypass':
        return this.bypassed(request, detail);
      case 'refuse':
        if (!config.rejectsExcessLoads || mode.isExemptFromLimit(terms.routeOptions ?? key))
          return this.bypassed(request, undefined);
        counters.refused += 1;
        return this.forwarded(
          Promise.reject(new CacheOverloadedError(listedKeyOf(key), config.fillsInFlightMax, state.fillsAbandoned)),
          { because: 'stale', collapsed: false },
          request,
        );
      default:
        return unreachable(decision);
    }
  }

  compare(entry: Entry<Payload>, request: ReadRequest): Promise<Comparison> {
    return compareWithLoad(this.runtime, entry, request);
  }

  private hit(decision: HitDecision, request: ReadRequest, now: number): Served | Promise<Served> {
    const { runtime } = this;
    const served = countHit(runtime.counters, decision, now);
    runtime.mode.hit(served.entry);
    if (decision.kind !== 'hit' || !isSampled(runtime)) return served;
    return verify(runtime, served.entry, request).then(() => served);
  }

  /** Runs the request's own load as it would run without the cache, except that `fillTimeoutMs` applies. */
  private bypassed(request: ReadRequest, detail: ForwardDetail): Promise<Served> {
    const { counters, scheduler } = this.runtime;
    const { since, terms } = request;
    counters[counterOf(detail)] += 1;
    const now = scheduler.now();
    const outcome = this.load(undefined, request).then(
      ({ groups = [], isUncacheable = false, ...result }): LoadOutcome => ({
        entry: {
          ...result,
          groups,
          scope: terms.keep?.scope ?? 'shared',
          readAt: now,
          // The entry is not stored, but a calling load inherits its expiry.
          freshUntil: Math.min(scheduler.now() + (result.keep?.ttlMs ?? Infinity), result.expiresAt ?? Infinity),
          revalidatedUntil: now,
          onErrorUntil: now,
        },
        verdict: 'private',
        isInvalidated: false,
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
  private decide(request: ReadRequest, now: number): { decision: Decision; detail: ForwardDetail } {
    const { key, terms, since } = request;
    const { state, mode } = this.runtime;
    if (isInWrite(this.runtime) || mode.isInWrite())
      return { decision: loadAlone(state, key, now, 'miss'), detail: 'write' };
    if (request.isUnconfirmed === true) return { decision: { kind: 'bypass' }, detail: request.detail };
    if (request.isUncacheable === true) return { decision: { kind: 'bypass' }, detail: 'uncacheable' };
    if ((terms.joinsNoLoad === true || !mode.mayJoinLoads()) && state.flights.has(key))
      return { decision: loadAlone(state, key, now, 'miss'), detail: undefined };
    if (request.staleJoins >= staleJoinsMax)
      return { decision: loadAlone(state, key, now, 'miss'), detail: 'overtaken' };
    const arrival = { since, groups: () => groupKeys(key, terms.groups) };
    const decision = serve(state, key, now, terms.minimum, arrival);
    return { decision, detail: decision.kind === 'pass' && leaseInForce(state.lease, now) ? 'overtaken' : 'lease' };
  }

  /**
   * Waits for another caller's load. That load started before this request, so its result may be below the request's
   * minimum version. The request then looks the key up once more, and accepts the second result.
   */
  private async joined(ticket: FillTicket, because: MissReason, request: ReadRequest): Promise<Served> {
    const served = await this.forwarded(
      this.waitFor(ticket, request),
      { because, collapsed: true, joinedSince: ticket.since },
      request,
    );
    if (request.round === 2 || joinSuffices(served.entry.version, request.terms.minimum)) return served;
    return await this.respond({ ...request, earlier: undefined, round: 2 });
  }

  /**
   * Reloads an expired entry. If the load fails, the entry is left unchanged. A route waits for the load, because one in
   * the background would outlive what its interceptors provide, such as a connection.
   */
  private revalidate(
    ticket: FillTicket,
    request: ReadRequest,
    serveHeld: () => Served | Promise<Served>,
  ): Served | Promise<Served> {
    const outcome = this.start(ticket, request);
    if (request.terms.routeOptions === undefined) {
      // The failure has already been counted in `loadErrors`. The next request loads again, or reports the error.
      outcome.catch(() => undefined);
      return serveHeld();
    }
    this.runtime.counters.misses += 1;
    return this.forwarded(waitForOwn(outcome, request), { because: 'stale', collapsed: false }, request).catch(
      (error: unknown) => (error instanceof UnshareableResponse ? Promise.reject(error) : serveHeld()),
    );
  }

  private async forwarded(
    pending: Promise<LoadOutcome>,
    forwarding: Forwarding,
    request: ReadRequest,
  ): Promise<Served> {
    const { key, terms, since } = request;
    const { changes, history } = this.runtime.state;
    const { anyGroupAt } = changes;
    try {
      const { entry, verdict, isInvalidated, ...load } = await pending;
      if (load.isUncacheable && load.since !== since) return await this.respond({ ...request, isUncacheable: true });
      // A load reports its invalidation groups only when it finishes. If one was invalidated before this caller joined
      // the load, the result is too old for this caller.
      const isLate = load.isInChangedGroup && anyGroupAt > load.firstReadAt;
      if (load.since < since && (isLate || load.isStaleAfterRetry || outdatedFrom(history, entry.sources) < since))
        return await this.respond({ ...request, earlier: undefined, staleJoins: request.staleJoins + 1 });
      if (forwarding.collapsed && verdict === 'stored') this.runtime.mode.hit(entry);
      const isUncacheable = load.isUncacheable && forwarding.detail !== 'write' && request.isUnconfirmed !== true;
      const detail = isUncacheable
        ? 'uncacheable'
        : (forwarding.detail ?? request.detail ?? (isInvalidated ? 'overtaken' : undefined));
      return {
        entry,
        as: { kind: 'forward', because: forwarding.because, verdict, collapsed: forwarding.collapsed, detail },
      };
    } catch (failure) {
      if (failure instanceof Overdue) return await this.respond(failure.retry(request));
      const failed = failure instanceof FailedLoad ? failure : new FailedLoad(failure);
      const { error, scope } = failed;
      if (error instanceof SupersededError) return await this.respond(request);
      const { state, scheduler, counters, mode } = this.runtime;
      // The error of a shared load, such as a 404, may predate a write that this caller must see. The invalidation
      // groups (tags) of a failed load are unknown, so assume that an invalidation of any group affects it.
      const mayBeStale =
        forwarding.joinedSince !== undefined &&
        (mode.learnsOfWritesLate ||
          anyGroupAt > forwarding.joinedSince ||
          outdatedFrom(history, scope?.sources) < since);
      if (mayBeStale && !(error instanceof UnshareableResponse || error instanceof FillTimeoutError))
        return await this.respond({ ...request, staleJoins: staleJoinsMax });
      inheritSources(this.runtime, scope?.sources);
      currentLoad()?.inheritTtl(dependentTtlOf(terms, scope?.inheritedTtlMs));
      if (terms.keep?.ttlMs === undefined) inheritExpiry(this.runtime, scope?.expiresAt ?? Infinity);
      currentLoad()?.groups.push(...(scope?.groups.filter((name) => typeof name === 'string') ?? []));
      const now = scheduler.now();
      // Without the mode's confirmation, even an unexpired entry may be stale, so it needs `staleIfErrorMs`.
      const isAllowed = request.isUnconfirmed !== true || (terms.keep?.staleIfErrorMs ?? 0) > 0;
      const held =
        isAllowed && terms.mayHide?.(error) === true ? serveOnError(state, key, now, terms.minimum) : undefined;
      if (held === undefined) {
        const ownError = failed.errorFor(request);
        if (ownError === undefined) return await this.respond({ ...request, staleJoins: staleJoinsMax });
        throw ownError();
      }
      counters.staleOnError += 1;
      return { entry: held, as: { kind: 'stale-on-error', ttlMs: held.freshUntil - now } };
    }
  }

  private waitFor(ticket: FillTicket, request: ReadRequest): Promise<LoadOutcome> {
    const load = this.loads.get(ticket.id);
    invariant(load !== undefined, `load ${ticket.id} can be joined, so it runs or waits for its turn`);
    if (this.runtime.config.fillTimeoutMs !== undefined) return load.outcome;
    return waitForShared(this.runtime, load, request, (nextWaitMs) => {
      setAside(this.runtime.state, ticket);
      this.releaseQueued(ticket, nextWaitMs);
    });
  }

  private start(ticket: FillTicket, request: ReadRequest): Promise<LoadOutcome> {
    const start = { runner: request, at: ticket.startedAt, waitMs: request.waitMs };
    const outcome = this.perform(ticket, request);
    this.loads.set(ticket.id, { outcome, start, waiters: new Set() });
    return outcome;
  }

  /**
   * Queues a load that bypasses the cache (for example, without a lease) until the key's running load ends or is
   * overdue. The waiting callers share it. It runs the last caller's load function, because an earlier caller's function
   * may return data that its guards or middleware read before the later callers arrived.
   */
  private queue(ticket: FillTicket, request: ReadRequest): void {
    const { state, scheduler } = this.runtime;
    this.markLatest(ticket, request);
    const turn = new Promise<number | undefined>((resolve) => this.starters.set(ticket.id, resolve));
    const start = turn.then((waitMs): LoadStart & QueuedRequest => {
      const latest = this.latest.get(ticket.id);
      invariant(latest !== undefined, `load ${ticket.id} was queued for a request`);
      this.latest.delete(ticket.id);
      return { ...latest, at: scheduler.now(), waitMs };
    });
    const outcome = start.then(({ runner, context }) => context.runInAsyncScope(() => this.perform(ticket, runner)));
    this.loads.set(ticket.id, { outcome, start, waiters: new Set() });
    this.waitFor(state.lanes.get(ticket.key)?.running as FillTicket, { ...request, earlier: undefined }).catch(() => {
      // This wait only notices if the running load is overdue. Its result belongs to other callers.
    });
  }

  private markLatest(ticket: FillTicket, request: ReadRequest): void {
    this.latest.set(ticket.id, { runner: request, context: new AsyncResource('CoherentCacheLoad') });
  }

  private async perform(ticket: FillTicket, request: ReadRequest): Promise<LoadOutcome> {
    try {
      const result = await this.load(ticket, request);
      // `fill` is synchronous, so no invalidation can run between its checks and the storing of the result.
      const decision = fill(this.runtime.state, ticket, result, this.runtime.scheduler.now());
      return await this.conclude(decision, ticket, request, result);
    } finally {
      this.loads.delete(ticket.id);
      this.releaseQueued(ticket);
    }
  }

  private load(ticket: FillTicket | undefined, request: ReadRequest): Promise<PerformedLoad> {
    const { key, load, terms, knownGroups } = request;
    let scope: LoadScope | undefined;
    const started = (given: LoadScope): void => void (scope = given);
    return loadInTime(
      this.runtime,
      ticket,
      { key, load, terms, knownGroups, started },
      ticket && replacementFor(request),
    ).catch((error: unknown) => Promise.reject(new FailedLoad(error, scope, ticket && request)));
  }

  private conclude(
    decision: FillDecision<Payload>,
    ticket: FillTicket,
    request: ReadRequest,
    { groups, groupsReadAt, isUncacheable }: PerformedLoad,
  ): LoadOutcome | Promise<LoadOutcome> {
    const { counters, state } = this.runtime;
    if (decision.regressed) counters.regressions += 1;
    if (decision.kind === 'repeat') {
      counters.staleFillsPrevented += 1;
      if (decision.role === 'joins') return this.waitFor(decision.ticket, { ...request, earlier: undefined });
      return this.start(decision.ticket, { ...request, knownGroups: groups });
    }
    counters.evictions += decision.evicted.length;
    if (decision.isInvalidated) counters.overtaken += 1;
    if (!nonStaleVerdicts.has(decision.verdict)) counters.staleFillsPrevented += 1;
    if (decision.epochAhead) this.runtime.epochAhead.next();
    const { entry, verdict, isInvalidated, regressed } = decision;
    // Those who wait for the load that has replaced this one now get a hit.
    const successor = ticket.isOverdue === true && verdict === 'stored' ? state.flights.get(ticket.key) : undefined;
    if (successor !== undefined) for (const leave of this.loads.get(successor.id)?.waiters ?? []) leave();
    return {
      entry,
      verdict,
      isInvalidated,
      since: request.since,
      isUncacheable: isUncacheable === true,
      firstReadAt: Math.min(request.since, ...(groupsReadAt?.values() ?? [])),
      isInChangedGroup: isInChangedGroup(state, ticket, entry.groups, groupsReadAt),
      isStaleAfterRetry: regressed && verdict !== 'stored' && ticket.attempt > 1,
    };
  }

  private releaseQueued(running: FillTicket, waitMs?: number): void {
    const next = settleLane(this.runtime.state, running);
    if (next === undefined) return;
    this.starters.get(next.id)?.(waitMs);
    this.starters.delete(next.id);
  }
}

function reasonOfError(error: unknown): OutcomeReason {
  if (error instanceof UnshareableResponse) return 'for-one';
  return error instanceof CacheOverloadedError ? 'overloaded' : 'failed';
}

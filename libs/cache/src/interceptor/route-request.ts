import { NotFoundException, type CallHandler, type ExecutionContext, type HttpServer } from '@nestjs/common';
import { lastValueFrom, map, tap, type Observable } from 'rxjs';

import type { IncomingRequest } from '../calls/call-auth.guard.js';
import type { CacheKey } from '../core/cache-key.js';
import type { RetentionOptions } from '../core/coherent-cache.js';
import { nextTick } from '../core/recent-changes.js';
import { arrivalOf } from '../serving/arrival.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { currentScope } from '../serving/call-context.js';
import type { InspectedApplication } from '../serving/inspected-application.js';
import type { LoadedResponse } from '../serving/load-result.js';
import { absent, Absent, Versioned } from '../serving/loaded.js';
import type { LookUp, Served } from '../serving/read-through.js';
import { ResponseRecord } from '../serving/response/cached-response.js';
import type { Exposure } from '../serving/response/representation.js';
import { UnshareableResponse, unshareableReasons, whyUnshareable } from '../serving/response/unshareable-response.js';
import { postponedLookUps } from './automatic-interceptor.js';
import type { CachedOptions } from './cached.decorator.js';
import { logBypass, logDecision } from './decision-log.js';
import { declaredCacheControl } from './declared-headers.js';
import { HttpResponse } from './http-response.js';
import { parseMinimumVersion } from './minimum-version.js';
import { hasClientLeft, nodeRequestOf } from './node-request.js';
import { observeThrough, type InnerLookUp } from './observed-handler.js';
import { OuterSteps } from './outer-steps.js';
import {
  bypassReasons,
  requestKey,
  routeNameOf,
  sharedKey,
  withChangedHeaders,
  type BypassReason,
  type RequestKey,
} from './request-key.js';
import { RequestState } from './request-state.js';
import { audienceOf } from './route-audience.js';
import { learnVary } from './route-headers.js';
import type { Route } from './route-identity.js';
import { handlerResult, runHandler, type Exchange } from './run-handler.js';
import { isAboutRequest, isServerFault, rejectAsHttp, rejectDepartedWaiter } from './served-errors.js';
import { HandlerCall, observeIn } from './unwrapped-handler.js';
import { WrappedCall } from './wrapped-call.js';

/** Marks the execution context of a request that the cache has passed on to the handler. Nest creates one per request. */
const passedOn = Symbol('passed on');

/**
 * The errors that other requests must not receive, and the request that each belongs to. The handler set a status or
 * a header before it threw, the error responds to the request itself, or the handler may have aborted because its client
 * had left.
 */
const errorOwners = new WeakMap<object, RouteRequest>();

/** Gives an identity to a thrown primitive, such as the reason of an `AbortSignal`, so that it can have an owner. */
class ThrownPrimitive extends Error {}

/** The routes whose last result was a stream. Their requests must not wait for a load that they cannot share. */
const streamingRoutes = new WeakSet<CachedOptions>();

/** The arguments of one call of the interceptor, and its route. */
export interface InterceptedCall extends Route {
  readonly context: ExecutionContext & { [passedOn]?: true };
  readonly next: CallHandler;
  /** Present if the lookup happens inside the route's wrappers or interceptors, which receive its result. */
  readonly outerSteps?: OuterSteps;
}

export type ServeInside = (next: CallHandler, outerSteps: OuterSteps) => Observable<unknown>;

/** One request for a cached route, with the steps that `CacheInterceptor` can take for it. */
export class RouteRequest implements Exchange {
  readonly request: IncomingRequest;
  readonly response: unknown;
  readonly options: CachedOptions;
  hasResponded = false;
  private readonly output: HttpResponse;
  private recorded: ResponseRecord | undefined;
  private snapshot: RequestState | undefined;
  private exposure: Exposure = 'value';

  constructor(
    private readonly runtime: CacheRuntime,
    private readonly application: InspectedApplication,
    adapter: HttpServer,
    private readonly call: InterceptedCall,
  ) {
    const http = call.context.switchToHttp();
    this.request = http.getRequest<IncomingRequest>();
    this.response = http.getResponse<unknown>();
    this.options = call.options;
    this.output = new HttpResponse(runtime, application, adapter, this);
  }

  /** Created on first use, because a bypass and most hits do not need it. */
  get record(): ResponseRecord {
    return (this.recorded ??= new ResponseRecord(this.response, (name, value) => this.output.setHeader(name, value)));
  }

  get state(): RequestState {
    return (this.snapshot ??= new RequestState(
      this.application,
      this,
      this.exposure,
      this.call.outerSteps?.beforeInterceptors,
    ));
  }

  get declaredCacheControl(): string | undefined {
    return declaredCacheControl(this.call.context.getHandler());
  }

  get defersCacheControl(): boolean {
    return this.call.outerSteps?.beforeInterceptors !== undefined;
  }

  /** True if the interceptor is bound twice and this is the inner one, or if an outer interceptor is retrying. */
  get isPassedOn(): boolean {
    return this.call.context[passedOn] === true;
  }

  /** True if a wrapper still awaits the method's result although the response has been sent, as a queue can. */
  private get isDetached(): boolean {
    return this.call.outerSteps !== undefined && this.record.isSent;
  }

  findKey(): RequestKey {
    const earlier = this.call.outerSteps?.beforeInterceptors?.key;
    if (earlier === undefined) return requestKey(this.runtime, this.call, this.request);
    return withChangedHeaders(this.runtime, this.options, this.request, earlier);
  }

  private findGroups(): LookUp['groups'] {
    const { groups } = this.options;
    return typeof groups === 'function' ? groups(this.request.params, this.request.query ?? {}) : groups;
  }

  /** Returns the options for the lookup of `key`. Call it once, immediately before that lookup. */
  prepareLookUp(key: CacheKey): LookUp {
    const { runtime, request, options } = this;
    const { context } = this.call;
    const before = this.call.outerSteps?.beforeInterceptors;
    const nodeRequest = nodeRequestOf(request);
    const minimum = parseMinimumVersion(request.headers[runtime.config.minimumVersionHeader]);
    runtime.advice.unknownRoutes.delete(options);
    logDecision(runtime, key, minimum);
    if (this.call.outerSteps === undefined) this.exposure = this.application.exposureOf(options, this.response);
    return {
      minimum,
      // A background load would outlive what a wrapper provides for the method, such as a tenant's connection.
      keep:
        this.call.outerSteps === undefined
          ? retentionOf(options)
          : { ...retentionOf(options), staleWhileRevalidateMs: 0 },
      groups: before === undefined ? this.findGroups() : before.groups,
      mayHide: isServerFault,
      ignoresSignal: true,
      miss: runtime.misses.get(nodeRequest),
      request: nodeRequest,
      since: arrivalOf(runtime, nodeRequest),
      inputsSince: before?.tick,
      mayKeepJson: this.exposure !== 'value' && runtime.routesCachedInnermost.has(options),
      tables: options.tables,
      ignoreTables: options.ignoreTables,
      maxStalenessMs: options.maxStalenessMs,
      route: runtime.mode.routeName(context),
      routeOptions: options,
    };
  }

  /** Runs the handler to load an entry. */
  async load(key: CacheKey): Promise<LoadedResponse> {
    this.call.context[passedOn] = true;
    this.call.outerSteps?.contributeTo(key);
    try {
      const loaded = await runHandler(this.runtime, this, this.call.next, key);
      const audience = audienceOf(this.runtime, this.call, this.request, key);
      return { ...loaded, audience, approval: this.call.outerSteps?.approval };
    } catch (error) {
      // A handler may throw the same object on every failure.
      errorOwners.delete(error as object);
      const isOwn = this.record.changes() !== undefined || isAboutRequest(error);
      if (!isOwn && !hasClientLeft(this.request, this.response)) throw error;
      const owned = Object(error) === error ? (error as object) : new ThrownPrimitive('', { cause: error });
      errorOwners.set(owned, this);
      throw owned;
    }
  }

  /** Sets the status and the headers of the entry, and returns the body for Nest to send. */
  respond(key: CacheKey, served: Served): unknown {
    const { entry } = served;
    this.hasResponded = true;
    if (this.isDetached) return entry.kind === 'value' ? entry.value.value : absent();
    this.recorded?.restore();
    if (entry.kind === 'absence') {
      this.output.describe(served);
      return this.unwrap(absent());
    }
    if (entry.value.response !== undefined) this.record.replay(entry.value.response);
    this.output.describe(served);
    return this.output.bodyOf(key, entry, this.exposure);
  }

  /** Works like `respond` on a wrapped route, but runs the method if the entry turns out to be meant for another client. */
  async respondIfApproved(key: CacheKey, served: Served): Promise<unknown> {
    if (await this.call.outerSteps?.mayUse(key, served.entry)) return this.respond(key, served);
    return lastValueFrom(this.isDetached ? this.passOn() : this.bypass('decorator'));
  }

  /**
   * Responds after a lookup that produced no entry. If the load's result or error belongs to one client, the request
   * that ran the load receives it, and each request that waited for the same load runs the handler itself. A request
   * whose outcome no caller awaits receives a 503 instead, so that a failing source gets no further work.
   */
  respondWithoutEntry(error: unknown): unknown {
    const { runtime, request } = this;
    if (!(error instanceof UnshareableResponse)) {
      if (!this.isDetached) this.output.setRouteHeaders();
      const owner = errorOwners.get(error as object) ?? this;
      const isAwaited = this.isDetached || !hasClientLeft(request, this.response);
      if (owner !== this) return isAwaited ? lastValueFrom(this.passOn()) : rejectDepartedWaiter();
      return rejectAsHttp(error instanceof ThrownPrimitive ? error.cause : error);
    }
    logBypass(runtime, request, `${unshareableReasons[error.because]}.`);
    runtime.counters.bypasses += 1;
    if (this.call.outerSteps?.abandonedFor !== undefined) return undefined;
    const isOwn = error.request === nodeRequestOf(request);
    if (this.isDetached && !(isOwn && this.record.hasBegun)) return lastValueFrom(this.passOn());
    if (this.record.isSent) return isOwn ? this.unwrap(error.result) : undefined;
    if (!isOwn) this.recorded?.restore();
    this.output.describeUnshared(error.because);
    return isOwn ? this.unwrap(error.result) : lastValueFrom(this.passOn());
  }

  /** Runs the handler without the cache, for example for a request that carries credentials or has no valid key. */
  bypass(because: BypassReason): Observable<unknown> {
    this.noteBypass(because);
    return this.passOn();
  }

  /** Runs everything above `@Cached` as if there were no cache, and calls `serve` in place of the method. */
  passWrappers(serve: ServeInside): Observable<unknown> {
    if (this.isPassedOn) return this.passOn();
    const bypass = (problem: string | undefined): void => {
      if (problem !== undefined) this.runtime.advice.unsuitableWrapper(routeNameOf(this.options), problem);
      if (!this.record.isSent) this.noteBypass('decorator');
    };
    const steps = new OuterSteps(this.runtime);
    const call = new WrappedCall(this, {
      serve: (method) => serve(method, steps),
      bypass,
      reachedWrapper: () => steps.reachedHandler(),
    });
    return this.passOuterSteps(steps, call);
  }

  /** Runs the route's other interceptors as if there were no cache, and calls `serve` in place of pipes and handler. */
  passInterceptors(serve: ServeInside): Observable<unknown> {
    if (this.isPassedOn) return this.passOn();
    const key = this.findKey();
    const steps = new OuterSteps(this.runtime, {
      key,
      groups: key.kind === 'key' ? this.findGroups() : undefined,
      tick: nextTick(this.runtime.state.changes),
      state: this.application.exposureOf(this.options, this.response) === 'value' ? this.state : undefined,
    });
    const call = new HandlerCall(this);
    postponedLookUps.set(this.call.context, (handler) => {
      // This attempt has ended without reaching the handler, so the call belongs to a retry.
      if (steps.approval.isGiven !== undefined) return handler.handle();
      steps.reachedHandler();
      return this.observeHandler(handler, steps, serve).pipe(map((each) => call.unwrap(each)));
    });
    const setHeaders = (): void => {
      if (this.record.isSent) return;
      if (steps.hasDiscarded) this.output.describeUnshared('decorator');
      else if (steps.abandonedFor === 'body') this.output.describeBypass('body');
      else this.output.setRouteHeaders();
    };
    return this.passOuterSteps(steps, call).pipe(tap({ next: setHeaders, error: setHeaders }));
  }

  private observeHandler(handler: CallHandler, steps: OuterSteps, serve: ServeInside): Observable<unknown> {
    const { runtime, request, options } = this;
    const lookUp: InnerLookUp = {
      serve: (next) => {
        if (!streamingRoutes.has(options)) return serve(next, steps);
        logBypass(runtime, request, `${unshareableReasons.body}.`);
        runtime.counters.bypasses += 1;
        steps.abandonedFor = 'body';
        return next.handle().pipe(tap(() => streamingRoutes.delete(options)));
      },
      abandon: (because) => {
        if (because === 'stream') {
          streamingRoutes.add(options);
          runtime.advice.streamingHandler(options, routeNameOf(options));
        }
        steps.abandonedFor = because === 'stream' ? 'body' : 'sent';
        return new UnshareableResponse(steps.abandonedFor, nodeRequestOf(request), undefined);
      },
    };
    return observeThrough(lookUp, handlerResult(this, handler));
  }

  private passOuterSteps(steps: OuterSteps, call: HandlerCall): Observable<unknown> {
    const { context, next } = this.call;
    context[passedOn] = true;
    const isShareable = this.watchResponse();
    const discard = (): void => steps.settle(() => false);
    return observeIn(steps.scope, () => handlerResult(this, next, call)).pipe(
      tap({ next: () => steps.settle(isShareable), error: discard, unsubscribe: discard }),
      map((each) => this.unwrap(each)),
    );
  }

  /** Returns a function that checks whether the changes to the response from now on allow sharing it. */
  private watchResponse(): (key: CacheKey) => boolean {
    const { runtime, record, options, response } = this;
    const state = new RequestState(this.application, this, 'bytes');
    record.begin();
    return (key) => {
      const set = record.changes();
      const cacheControl = set?.headers.get('cache-control')?.toString();
      const facts = { set, status: record.status, cacheControl, isPrivateEntry: options.scope === 'private' };
      if (state.hasNewCookie() || whyUnshareable(facts) !== undefined) return false;
      return learnVary(runtime, { key, options, response, varyBefore: record.varyBefore, set });
    };
  }

  private noteBypass(because: BypassReason): void {
    const { runtime, request, options } = this;
    logBypass(runtime, request, bypassReasons[because]);
    runtime.counters.bypasses += 1;
    // `CoherentCache.explain` finds a bypass under the key that the request would have had. It learns of a pause from
    // the database, so a paused route need not compute a key.
    if (because !== 'name' && because !== 'decorator' && because !== 'paused') {
      const key = sharedKey(options, request);
      if (key !== undefined) runtime.past.note(key, because, runtime.scheduler.now());
    }
    this.output.describeBypass(because);
  }

  /** Runs the handler and returns its plain result, unless an outer binding of the cache is waiting for that result. */
  passOn(): Observable<unknown> {
    const { context, next, options } = this.call;
    if (this.isPassedOn && currentScope((scope) => scope instanceof HandlerCall)?.route === options)
      return next.handle();
    context[passedOn] = true;
    // `handlerResult` hides the wrappers of `versioned()` and `absent()` from inner interceptors. It costs an async
    // context, so a route that has no such interceptor skips it, unless it must declare its read.
    const isPlain = this.runtime.routesCachedInnermost.has(options);
    const result = isPlain ? next.handle() : handlerResult(this, next);
    return result.pipe(map((each) => this.unwrap(each)));
  }

  /** Unwraps the result of `versioned()`, and throws the route's `notFound` error for the result of `absent()`. */
  private unwrap(result: unknown): unknown {
    if (this.call.outerSteps !== undefined) return result;
    if (result instanceof Absent) throw this.notFound();
    return result instanceof Versioned ? (result.value as unknown) : result;
  }

  private notFound(): Error {
    return this.options.notFound?.(this.request.params) ?? new NotFoundException();
  }
}

const retentionByRoute = new WeakMap<CachedOptions, RetentionOptions>();

/** Returns the route's `RetentionOptions`. The object is created once and reused for every request. */
function retentionOf(options: CachedOptions): RetentionOptions {
  const known = retentionByRoute.get(options);
  if (known !== undefined) return known;
  const { ttlMs, negativeTtlMs, staleWhileRevalidateMs, staleIfErrorMs, scope } = options;
  const terms = { ttlMs, negativeTtlMs, staleWhileRevalidateMs, staleIfErrorMs, scope };
  retentionByRoute.set(options, terms);
  return terms;
}

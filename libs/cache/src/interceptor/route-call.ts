import {
  NotFoundException,
  type CallHandler,
  type ExecutionContext,
  type HttpServer,
  type NestInterceptor,
} from '@nestjs/common';
import { isObservable, map, Observable, tap } from 'rxjs';

import type { IncomingRequest } from '../calls/call-auth.guard.js';
import type { CacheKey } from '../core/cache-key.js';
import { nextTick } from '../core/recent-changes.js';
import { arrivalOf } from '../serving/arrival.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { currentScope, enter, LoadScope } from '../serving/call-context.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { everything } from '../serving/group-keys.js';
import { Absent, Versioned } from '../serving/loaded.js';
import type { LookUp, Served } from '../serving/read-through.js';
import {
  UnshareableResponse,
  unshareableReasons,
  type UnshareableReason,
} from '../serving/response/unshareable-response.js';
import { isApproved } from './approval.js';
import { logBypass, logDecision } from './decision-log.js';
import { HttpResponse } from './http-response.js';
import { parseMinimumVersion } from './minimum-version.js';
import { hasClientLeft, nodeRequestOf } from './node-request.js';
import {
  bypassReasons,
  keyAtCall,
  keyAtStart,
  sharedKey,
  type BypassReason,
  type KeyedCall,
  type RequestKey,
} from './request-key.js';
import { ResponseMarks } from './response-marks.js';
import type { Route } from './route.js';
import { isErrorOfAnother, ownErrorOf, RouteLoad } from './route-load.js';
import { isHttpFault, isServerFault, rejectAsHttp, rejectDepartedWaiter } from './served-errors.js';

/** Calls the route's method with these arguments. */
export type Method = (parameters: readonly unknown[]) => unknown;

/** Marks a request whose method has been called. Nest creates one execution context for each request. */
const called = Symbol('called');
const opened = Symbol('opened');

type MarkedContext = ExecutionContext & { [called]?: true; [opened]?: RouteCall };

/** Collects the keys and groups that interceptors, pipes and wrappers use, which the entry then depends on. */
class CallScope extends LoadScope {
  constructor(
    runtime: CacheRuntime,
    readonly call: RouteCall,
  ) {
    super(runtime, undefined, everything);
  }
}

const isCallScope = (scope: object): scope is CallScope => scope instanceof CallScope;

/** Returns the request for a cached route that the calling code belongs to. */
export function currentCall(): RouteCall | undefined {
  const call = currentScope(isCallScope)?.call;
  return call?.hasEnded === true ? undefined : call;
}

/**
 * Runs after a route's last interceptor, and puts the request's `RouteCall` back into the async context. An interceptor
 * with a queue continues a request in the context of another, whose key must not receive the result.
 */
export const callRestorer: NestInterceptor = {
  intercept({ [opened]: call }: MarkedContext, next: CallHandler): Observable<unknown> {
    if (call === undefined || call === currentCall()) return next.handle();
    return new Observable((subscriber) =>
      enter(call.scope, (leave) => (subscriber.add(leave), next.handle().subscribe(subscriber))),
    );
  },
};

/** One request for a cached route, from `CacheInterceptor` through the rest of Nest's pipeline and back. */
export class RouteCall {
  readonly runtime: CacheRuntime;
  readonly request: IncomingRequest;
  readonly response: HttpResponse;
  readonly scope: LoadScope;
  readonly marks: ResponseMarks;
  readonly startedAt: number;
  hasEnded = false;
  // The options `key` and `groups` expect the parameters as they are before a later step converts them.
  private readonly found: RequestKey;
  private readonly groups: readonly string[] | undefined;
  private isWrapped = false;
  /** Whether the method's last result was `absent()`. The steps between the method and the cache see `undefined`. */
  private isAbsent = false;
  private load: RouteLoad | undefined;
  private served: Served | undefined;
  private bypassed: BypassReason | undefined;
  private unshared: UnshareableReason | undefined;

  constructor(
    private readonly cache: CoherentCache,
    readonly route: Route,
    readonly context: MarkedContext,
    adapter: HttpServer,
  ) {
    const runtime = (this.runtime = cache.runtime);
    const request = (this.request = context.getArgByIndex<IncomingRequest>(0));
    const { groups } = route.options;
    context[opened] = this;
    this.response = new HttpResponse(runtime, route.options, adapter, context.getArgByIndex<object>(1));
    this.scope = new CallScope(runtime, this);
    this.marks = new ResponseMarks(request, this.response);
    this.startedAt = nextTick(runtime.state.changes);
    this.found = keyAtStart(runtime, route, request);
    if (this.found.kind === 'key')
      this.groups = typeof groups === 'function' ? groups(request.params, request.query ?? {}) : groups;
  }

  /** Runs the rest of the pipeline with this object in the async context. */
  run(next: CallHandler): Observable<unknown> {
    return new Observable((subscriber) =>
      enter(this.scope, (leave) => {
        subscriber.add(() => {
          leave();
          this.hasEnded = true;
          this.load?.end();
        });
        const results = next.handle().pipe(tap({ error: () => this.conclude('error') }));
        return results.pipe(map((result: unknown) => this.finalResult(result))).subscribe(subscriber);
      }),
    );
  }

  /** Returns the key for this call of the method, or undefined if the call must not use the cache. */
  keyFor(
    parameters: readonly unknown[],
    { isWrapped, mustNotWait }: { readonly isWrapped: boolean; readonly mustNotWait: boolean },
  ): KeyedCall | undefined {
    const { runtime, route, request, context } = this;
    // A step that retries wants a new result.
    if (context[called] === true) return undefined;
    context[called] = true;
    this.isWrapped = isWrapped;
    const found = keyAtCall(runtime, route, this.found, { request, context, parameters });
    if (found.kind === 'key' && !mustNotWait) return found;
    const because = (this.bypassed = found.kind === 'bypass' ? found.because : 'decorator');
    logBypass(runtime, request, bypassReasons[because]);
    runtime.counters.bypasses += 1;
    // `CoherentCache.explain` finds a bypass under the key that the request would have had. It learns of a pause from
    // the database, so a paused route need not compute a key.
    if (because !== 'name' && because !== 'decorator' && because !== 'paused') {
      const key = sharedKey(route.options, request);
      if (key !== undefined) runtime.past.note(key, because, runtime.scheduler.now());
    }
    return undefined;
  }

  /** Calls the method without the cache. The result keeps its form, but loses `versioned()` and `absent()`. */
  callDirectly(method: Method, parameters: readonly unknown[]): unknown {
    const result = method(parameters);
    return result instanceof Promise ? result.then((each) => this.unwrap(each)) : this.unwrap(result);
  }

  warnOfSynchronousMethod(): void {
    if (this.bypassed === 'decorator') this.runtime.advice.synchronousMethod(this.route.name);
  }

  /** Returns the result for the key, from the cache or from the method. A hit is usually returned synchronously. */
  serve(keyed: KeyedCall, method: Method, parameters: readonly unknown[], mayLookAgain = true): unknown {
    const { stores } = this.route;
    const { version } = stores;
    const key = stores.keyOf(keyed);
    const loadOf = (): RouteLoad => (this.load ??= new RouteLoad(this, keyed, key, method, parameters));
    const served = this.cache.lookUp(key, () => loadOf().run(), this.termsOf(key));
    if (!(served instanceof Promise) && served.entry.approval?.isGiven === true) return this.resultOf(served);
    const callItself = (): unknown => {
      // Only a wrapper can still be waiting for the result of a request that has ended.
      if (this.hasEnded && !this.isWrapped) return rejectDepartedWaiter();
      return this.load === undefined ? this.callDirectly(method, parameters) : this.load.callDirectly();
    };
    // While this request waited, a load may have found an async store in which their data differ.
    const hasOtherKey = (): boolean => stores.version !== version && stores.keyOf(keyed) !== key;
    const serveAgain = (): unknown =>
      mayLookAgain && !this.hasEnded && this.load === undefined
        ? this.serve(keyed, method, parameters, false)
        : (this.noteUnshared('store'), callItself());
    return Promise.resolve(served).then(
      async (found) => {
        const isOwn = found.entry.approval === this.load?.approval;
        if (!isOwn && hasOtherKey()) return serveAgain();
        if (isOwn || (await isApproved(this.runtime, key, found.entry))) return this.resultOf(found);
        this.noteUnshared('unapproved');
        return callItself();
      },
      (error: unknown) => {
        if (error instanceof UnshareableResponse) {
          const isOwn = error.request === nodeRequestOf(this.request);
          // The request that ran the load has gone, so one of those that waited can take its place.
          if (error.because === 'ended' && !isOwn && mayLookAgain && !this.hasEnded)
            return this.serve(keyed, method, parameters, false);
          this.noteUnshared(error.because);
          return isOwn && this.load?.hasResult === true ? this.unwrap(error.result) : callItself();
        }
        if (this.load?.hasResult !== false && hasOtherKey()) return serveAgain();
        if (!isErrorOfAnother(error, this)) return rejectAsHttp(ownErrorOf(error));
        return hasClientLeft(this.request, this.response.given) && !this.hasEnded
          ? rejectDepartedWaiter()
          : callItself();
      },
    );
  }

  private termsOf(key: CacheKey): LookUp {
    const { runtime, route } = this;
    const { options } = route;
    const request = nodeRequestOf(this.request);
    const minimum = parseMinimumVersion(this.request.headers[runtime.config.minimumVersionHeader]);
    runtime.advice.unknownRoutes.delete(options);
    logDecision(runtime, key, minimum);
    const { ttlMs, negativeTtlMs, staleWhileRevalidateMs, staleIfErrorMs, scope } = options;
    return {
      minimum,
      keep: { ttlMs, negativeTtlMs, staleWhileRevalidateMs, staleIfErrorMs, scope },
      groups: this.groups,
      // A later interceptor may turn any other error into 403 or 404.
      mayHide: route.hasLaterInterceptors ? isHttpFault : isServerFault,
      // While it waited for a stream, a request would miss the values that it emits.
      joinsNoLoad: route.isStreaming,
      request,
      since: arrivalOf(runtime, request),
      inputsSince: this.startedAt,
      tables: options.tables,
      ignoreTables: options.ignoreTables,
      maxStalenessMs: options.maxStalenessMs,
      route: route.name,
      routeOptions: options,
    };
  }

  private resultOf(served: Served): unknown {
    const { entry } = (this.served = served);
    if (served.as.kind === 'hit') this.route.hitCount += 1;
    this.load?.restoreResponse();
    this.isAbsent = entry.kind === 'absence';
    if (entry.kind === 'absence') return undefined;
    for (const [name, value] of entry.value.headers ?? []) this.response.setHeader(name, value);
    return entry.value.value;
  }

  private noteUnshared(because: UnshareableReason): void {
    this.unshared = because;
    logBypass(this.runtime, this.request, `${unshareableReasons[because]}.`);
    this.runtime.counters.bypasses += 1;
  }

  /** Decides whether other requests may have the result that this one has loaded, and sets the cache's headers. */
  private conclude(outcome: 'result' | 'error'): void {
    const { served, response } = this;
    const because = served && this.load?.settle(served.entry, outcome);
    if (because !== undefined) this.noteUnshared(because);
    if (this.unshared !== undefined) response.describeUnshared(this.unshared);
    else if (this.bypassed !== undefined) response.describeBypass(this.bypassed);
    // A step may have rejected the caller, who must then learn neither the entry's groups nor its age.
    else if (served === undefined || outcome === 'error') response.setRouteHeaders();
    else response.describe(served);
  }

  private finalResult(given: unknown): unknown {
    // A wrapper that has lost the async context returns what the method has returned.
    const result = given instanceof Versioned || given instanceof Absent ? this.unwrap(given) : given;
    this.conclude('result');
    if (this.isAbsent) throw this.route.options.notFound?.(this.request.params) ?? new NotFoundException();
    return result;
  }

  private unwrap(result: unknown): unknown {
    if (isObservable(result)) return result.pipe(map((each) => this.unwrap(each)));
    this.isAbsent = result instanceof Absent;
    return result instanceof Versioned ? (result.value as unknown) : this.isAbsent ? undefined : result;
  }
}

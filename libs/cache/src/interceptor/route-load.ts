import { isObservable, Subscription } from 'rxjs';

import type { CacheKey } from '../core/cache-key.js';
import type { Approval, Entry } from '../core/cache-state.js';
import { floorOf } from '../core/floors.js';
import { addGroups } from '../core/held-entries.js';
import { groupChangedSince } from '../core/recent-changes.js';
import { inspectProvider } from '../integrations/inspect-provider.js';
import { arrivalOf } from '../serving/arrival.js';
import { currentLoad } from '../serving/call-context.js';
import { groupKeys, groupsPerEntryMax } from '../serving/group-keys.js';
import type { LoadedResponse } from '../serving/load-result.js';
import { loadedFrom, Versioned } from '../serving/loaded.js';
import { inheritExpiry, inheritSources } from '../serving/nested-reads.js';
import { copyOf } from '../serving/response/copy.js';
import { originalOf } from '../serving/response/error-copy.js';
import { BufferedStream, bufferStream, isReadOnce, isStreamedBody } from '../serving/response/streamed-body.js';
import { UnshareableResponse, type UnshareableReason } from '../serving/response/unshareable-response.js';
import { compareVersions } from '../core/version.js';
import { decide } from './approval.js';
import { declaredCacheControl } from './declared-headers.js';
import { FetchWatch } from './fetch-watch.js';
import { hasClientLeft, nodeRequestOf } from './node-request.js';
import { onlyValueOf, overflow } from './only-value.js';
import { isPartOfRequest, noteMiss, type KeyedCall } from './request-key.js';
import { RequestState } from './request-state.js';
import { ResponseChanges } from './response-changes.js';
import type { Method, RouteCall } from './route-call.js';
import { learnVary } from './route-headers.js';
import { storeOf } from './route-stores.js';
import { isAboutRequest } from './served-errors.js';

/**
 * The errors that other requests must not receive, and the request that each belongs to. The method set a status or a
 * header before it threw, the error responds to the request itself, or the method may have aborted because its client
 * had left.
 */
const errorOwners = new WeakMap<object, RouteCall>();

/** Gives an identity to a thrown primitive, such as the reason of an `AbortSignal`, so that it can have an owner. */
class ThrownPrimitive extends Error {}

export function isErrorOfAnother(error: unknown, call: RouteCall): boolean {
  return (errorOwners.get(error as object) ?? errorOwners.get(originalOf(error) as object) ?? call) !== call;
}

export function ownErrorOf(error: unknown): unknown {
  return error instanceof ThrownPrimitive ? error.cause : error;
}

/** The calls of one request's method on behalf of the cache. There are several if a write outdates a result. */
export class RouteLoad {
  readonly approval: Approval = { waiting: [] };
  /** Whether the latest load has a result that its own request can use. */
  hasResult = false;
  private readonly running = new Subscription();
  private readonly changes: ResponseChanges;
  private readonly state: RequestState;
  /** False if the method has fetched a store that the key lacks, so that its outcome is for no other request. */
  private hasCompleteKey = true;
  /** Copies of the arguments for later calls, because a method may change its own. */
  private unused: readonly unknown[] | undefined;

  constructor(
    private readonly call: RouteCall,
    private readonly keyed: KeyedCall,
    private readonly key: CacheKey,
    private readonly method: Method,
    private readonly parameters: readonly unknown[],
  ) {
    this.changes = new ResponseChanges(call.response);
    this.state = new RequestState(call, parameters);
  }

  /** @throws UnshareableResponse if the result cannot be shared, or the error that the method throws. */
  async run(): Promise<LoadedResponse> {
    const { stores } = this.call.route;
    const watch = new FetchWatch((storage) => {
      const name = stores.learn(storage, this.keyed, this.key);
      if (name !== undefined) this.state.addStore(name, storeOf(storage));
    });
    try {
      try {
        return await this.load(watch);
      } finally {
        watch.stop();
        this.hasCompleteKey &&= watch.runAtStart(() => stores.keyOf(this.keyed)) === this.key;
      }
    } catch (error) {
      if (error instanceof UnshareableResponse) throw error;
      // A method may throw the same object on every failure.
      errorOwners.delete(error as object);
      if (this.changes.isEmpty() && !isAboutRequest(error) && !this.hasEnded && this.hasCompleteKey) throw error;
      const owned = Object(error) === error ? (error as object) : new ThrownPrimitive('', { cause: error });
      errorOwners.set(owned, this.call);
      throw owned;
    }
  }

  callDirectly(): unknown {
    return this.call.callDirectly(this.method, this.prepareCall());
  }

  restoreResponse(): void {
    this.changes.undo();
  }

  /** Approves the entry if this request has loaded it, or else returns the reason why it is not shared. */
  settle(entry: Entry<unknown>, outcome: 'result' | 'error'): UnshareableReason | undefined {
    const { approval } = this;
    if (entry.approval !== approval || approval.isGiven === false) return undefined;
    const hasFailed = outcome === 'error';
    if (approval.isGiven === true && !hasFailed) return undefined;
    const withheld = hasFailed ? 'unapproved' : this.hasCompleteKey ? undefined : 'store';
    const because = withheld ?? this.reasonInResponse() ?? this.joinLateGroups(entry);
    decide(this.call.runtime, this.key, approval, because === undefined);
    return because;
  }

  end(): void {
    this.running.unsubscribe();
    if (this.approval.isGiven === undefined) decide(this.call.runtime, this.key, this.approval, false);
  }

  private get hasEnded(): boolean {
    const { hasEnded, request, response } = this.call;
    return hasEnded || response.isSent || hasClientLeft(request, response.given);
  }

  private async load(watch: FetchWatch): Promise<LoadedResponse> {
    const { runtime, route, request, response, scope } = this.call;
    const unshareable = (because: UnshareableReason, result?: unknown): Error =>
      new UnshareableResponse(because, nodeRequestOf(request), result, response.status);
    // A step that has ended may have taken back what it provided for the method, such as a connection.
    this.hasResult = false;
    if (this.call.hasEnded) throw unshareable('ended');
    noteMiss(runtime, route, request, this.key, this.keyed);
    inheritSources(runtime, scope.sources);
    currentLoad()?.inheritTtl(scope.inheritedTtlMs);
    inheritExpiry(runtime, scope.expiresAt);
    currentLoad()?.groups.push(...scope.groups);
    const parameters = this.prepareCall();
    const returned: unknown = await watch.run(() => this.method(parameters));
    const result = isObservable(returned) ? await watch.run(() => onlyValueOf(returned, this.running)) : returned;
    this.hasResult = result !== overflow;
    route.isStreaming = result === overflow || isObservable(result);
    const because = this.reasonInResult(result) ?? this.reasonInResponse() ?? this.reasonInEffects();
    if (because !== undefined) throw unshareable(because, result);
    const loaded = { ...loadedFrom(result), approval: this.approval, headers: this.changes.headers() };
    if (loaded.absent === true || !isReadOnce(loaded.value)) return loaded;
    const { value } = loaded;
    const body = isStreamedBody(value)
      ? await watch.run(() => bufferStream(value, runtime.config.streamBytesMax))
      : value;
    if (body instanceof BufferedStream) return { ...loaded, value: body };
    throw unshareable('body', body);
  }

  /** Undoes what an earlier call has changed, and returns the arguments for the next one. */
  private prepareCall(): readonly unknown[] {
    const next = this.unused ?? this.parameters;
    if (this.unused !== undefined) this.changes.undo();
    this.unused = next.map((each) =>
      isPartOfRequest(this.call.context, each) ? each : inspectProvider(() => copyOf(each), each),
    );
    return next;
  }

  private reasonInResult(result: unknown): UnshareableReason | undefined {
    const { runtime, route, request } = this.call;
    if (this.hasEnded) return 'ended';
    if (request.method === 'HEAD' && isEmpty(result)) return 'head';
    if (!route.isStreaming) return undefined;
    runtime.advice.streamingHandler(route.name);
    return 'body';
  }

  private reasonInResponse(): UnshareableReason | undefined {
    const { runtime, route, context, marks, response } = this.call;
    const { options } = route;
    const because = marks.whyUnshareable(declaredCacheControl(context.getHandler()), options.scope === 'private');
    return (
      because ?? (learnVary(runtime, { key: this.key, options, response, before: marks.vary }) ? undefined : 'vary')
    );
  }

  /** A hit repeats only the result and the headers in `storeHeaders`, so the method must have done nothing else. */
  private reasonInEffects(): UnshareableReason | undefined {
    const { runtime, route } = this.call;
    if (this.changes.hasStatus()) return 'status';
    const locals = this.state.changedLocals();
    if (locals.length > 0) return (runtime.advice.changedLocals(route.name, locals), 'locals');
    const headers = this.changes.headersBeyond(route.options.storeHeaders ?? []);
    if (headers.length > 0) return (runtime.advice.changedHeaders(route.name, headers), 'header');
    return undefined;
  }

  /** Adds the groups that were named after the method had returned, unless a write to one has outdated the entry. */
  private joinLateGroups(entry: Entry<unknown>): UnshareableReason | undefined {
    const { runtime, scope, request, startedAt } = this.call;
    const { state } = runtime;
    const groups = groupKeys(this.key, scope.groups).filter((group) => !entry.groups.includes(group));
    if (groups.length === 0) return undefined;
    const isOutdated =
      groupChangedSince(state.changes, arrivalOf(runtime, nodeRequestOf(request)) ?? startedAt, groups) ||
      compareVersions(entry.version, floorOf(state.floors, this.key, groups)) < 0;
    if (isOutdated || entry.groups.length + groups.length > groupsPerEntryMax) return 'unapproved';
    addGroups(state, this.key, entry, groups);
    return undefined;
  }
}

function isEmpty(result: unknown): boolean {
  const value: unknown = result instanceof Versioned ? result.value : result;
  return value === undefined || value === null || (value as { readonly length?: unknown }).length === 0;
}

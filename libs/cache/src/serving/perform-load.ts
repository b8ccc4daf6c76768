import { nameOf, type CacheKey } from '../core/cache-key.js';
import type { LoadResult, RetentionOptions } from '../core/coherent-cache.js';
import { beforeAnyVersion, newerOf } from '../core/version.js';
import type { TrackedLoad } from './cache-mode.js';
import type { CacheRuntime } from './cache-runtime.js';
import { currentLoad, LoadScope, runLoad } from './call-context.js';
import { groupKeys } from './group-keys.js';
import { UnshareableResponse } from './response/unshareable-response.js';
import { UncopyableError } from './response/copy.js';
import type { Payload } from './response/payload.js';
import { BufferedStream } from './response/streamed-body.js';
import { callerHeadersOf, toResult } from './load-result.js';
import type { Loaded } from './loaded.js';
import type { LookUp } from './look-up-terms.js';

export type PerformedLoad = LoadResult<Payload> & {
  readonly isUncacheable?: boolean;
  /** The response headers that may belong to the load's caller. A comparison ignores them. */
  readonly callerHeaders?: readonly string[];
};

/** A response that is unshareable only because of its headers. The rest of it can still be compared with an entry. */
export class ResponseForCaller extends UnshareableResponse {
  constructor(
    request: object,
    result: unknown,
    readonly load: PerformedLoad,
  ) {
    super('header', request, result);
  }
}

export interface RequestedLoad {
  readonly key: CacheKey;
  readonly load: (signal: AbortSignal) => Promise<Loaded<unknown>>;
  readonly how: LookUp;
  readonly knownGroups?: readonly CacheKey[] | undefined;
  /** Receives the load's scope, for a caller that needs its keys and groups even if the load fails. */
  readonly started?: (scope: LoadScope) => void;
}

/**
 * Runs the application's load function, and collects the groups, tables and versions that its value depends on.
 *
 * @throws UnshareableResponse if the result cannot be shared, or the error that the load function throws.
 */
export async function performLoad(
  runtime: CacheRuntime,
  { key, load, how, knownGroups, started }: RequestedLoad,
  signal: AbortSignal,
): Promise<PerformedLoad> {
  const { advice, state, mode } = runtime;
  const floor = state.rules.floorOf(state.floors, key, knownGroups ?? []);
  const scope = new LoadScope(runtime, mode.comparable(newerOf(floor, how.minimum ?? beforeAnyVersion)), key);
  scope.groups.push(...(how.groups ?? []));
  started?.(scope);
  const run = (): Promise<Loaded<unknown>> => runLoad(scope, () => load(signal));
  const tracking = mode.track(key, how, run);
  const tracked = tracking && (await tracking);
  const loaded = tracked === undefined ? await run() : tracked.loaded;
  const groups = [...scope.groups, ...[...(tracked?.readAt.keys() ?? [])].map(nameOf)];
  try {
    const result = {
      ...toResult(runtime, key, loaded, {
        ...how,
        keep: retentionOf(runtime, how, scope),
        groups,
        sources: scope.sources,
      }),
      expiresAt: how.keep?.ttlMs === undefined ? scope.expiresAt : undefined,
    };
    const performed =
      tracked === undefined ? { ...result, version: scope.versionOf(result.version) } : withReads(result, tracked);
    return checkCallerHeaders(runtime, how.request ?? load, loaded, performed);
  } catch (error) {
    if (!(error instanceof UncopyableError)) throw error;
    advice.uncopyable(key, error, how.routeOptions);
    currentLoad()?.add(groupKeys(key, groups, loaded.groups));
    throw new UnshareableResponse('uncopyable', how.request ?? load, (loaded as { readonly value: unknown }).value);
  }
}

function withReads(result: LoadResult<Payload>, tracked: TrackedLoad<unknown>): PerformedLoad {
  const { readAt, isUncacheable, isPaused } = tracked;
  // Copy `groups`, because the array's identity is used to find the entry's route, and an empty array may be shared.
  const groups = [...(result.groups ?? [])];
  tracked.storedAs(groups);
  return {
    ...result,
    groups,
    groupsReadAt: readAt,
    isUncacheable,
    ...((isUncacheable || isPaused) && { bytes: Infinity }),
  };
}

/**
 * This check comes last, because its warning advises `storeHeaders`, which helps only if nothing else prevents sharing.
 *
 * @throws ResponseForCaller if the result would otherwise be shared with headers that may belong to its caller.
 */
function checkCallerHeaders(
  { advice }: CacheRuntime,
  request: object,
  loaded: Loaded<unknown>,
  performed: PerformedLoad,
): PerformedLoad {
  const headers = callerHeadersOf(loaded);
  if (headers === undefined) return performed;
  const load = { ...performed, callerHeaders: headers.names };
  if (load.isUncacheable === true) return load;
  advice.callerHeaders(headers.route, headers.names);
  // Buffering has consumed the handler's own stream.
  const body = loaded.absent === true ? undefined : loaded.value;
  throw new ResponseForCaller(request, body instanceof BufferedStream ? body.again() : headers.result, load);
}

/** Shortens the lifetime of an entry without its own `ttlMs` to the one that its load has inherited. */
function retentionOf(
  { config }: CacheRuntime,
  { keep }: LookUp,
  { inheritedTtlMs }: LoadScope,
): RetentionOptions | undefined {
  if (inheritedTtlMs === undefined || keep?.ttlMs !== undefined) return keep;
  return {
    ...keep,
    ttlMs: Math.min(inheritedTtlMs, config.ttlMs),
    negativeTtlMs: Math.min(inheritedTtlMs, keep?.negativeTtlMs ?? Infinity),
  };
}

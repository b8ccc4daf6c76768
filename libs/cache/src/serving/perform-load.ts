import { nameOf, type CacheKey } from '../core/cache-key.js';
import type { LoadResult, RetentionOptions } from '../core/coherent-cache.js';
import { floorOf } from '../core/floors.js';
import { groupChangedSince } from '../core/recent-changes.js';
import { beforeAnyVersion, newerOf } from '../core/version.js';
import type { TrackedLoad } from './cache-mode.js';
import type { CacheRuntime } from './cache-runtime.js';
import { currentLoad, LoadScope, runIn } from './call-context.js';
import { groupKeys } from './group-keys.js';
import { UnshareableResponse } from './response/unshareable-response.js';
import { UncopyableError } from './response/copy.js';
import type { Payload } from './response/payload.js';
import { toResult } from './load-result.js';
import type { Loaded } from './loaded.js';
import type { LookUp } from './look-up-terms.js';

export type PerformedLoad = LoadResult<Payload> & { readonly isUncacheable?: boolean };

export interface RequestedLoad {
  readonly key: CacheKey;
  readonly load: (signal: AbortSignal) => Promise<Loaded<unknown>>;
  readonly terms: LookUp;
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
  { key, load, terms, knownGroups, started }: RequestedLoad,
  signal: AbortSignal,
): Promise<PerformedLoad> {
  const { advice, state, mode } = runtime;
  const floor = floorOf(state.floors, key, knownGroups);
  const scope = new LoadScope(runtime, mode.comparable(newerOf(floor, terms.minimum ?? beforeAnyVersion)), key);
  scope.groups.push(...(terms.groups ?? []));
  started?.(scope);
  const run = (): Promise<Loaded<unknown>> => runIn(scope, () => load(signal));
  const tracking = mode.track(key, terms, run);
  const tracked = tracking && (await tracking);
  const loaded = tracked === undefined ? await run() : tracked.loaded;
  const groups = [...scope.groups, ...[...(tracked?.readAt.keys() ?? [])].map(nameOf)];
  try {
    const result = {
      ...toResult(runtime, key, loaded, {
        ...terms,
        keep: retentionOf(runtime, terms, scope),
        groups,
        sources: scope.sources,
      }),
      expiresAt: terms.keep?.ttlMs === undefined ? scope.expiresAt : undefined,
    };
    return tracked === undefined ? { ...result, version: scope.versionOf(result.version) } : withReads(result, tracked);
  } catch (error) {
    if (!(error instanceof UncopyableError)) throw error;
    advice.uncopyable(key, error);
    currentLoad()?.add(groupKeys(key, groups, loaded.groups));
    throw new UnshareableResponse('uncopyable', terms.request ?? load, (loaded as { readonly value: unknown }).value);
  }
}

function withReads(result: LoadResult<Payload>, tracked: TrackedLoad<unknown>): PerformedLoad {
  const { readAt, isUncacheable, isPaused } = tracked;
  // The identity of this array is used to find the entry's route.
  const { groups = [] } = result;
  tracked.storedAs(groups);
  return {
    ...result,
    groups,
    groupsReadAt: readAt,
    isUncacheable,
    ...((isUncacheable || isPaused) && { bytes: Infinity }),
  };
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

/** Whether the load read a table, for example in a guard, before that table's latest write. */
export function hasReadOutdatedData({ groupsReadAt }: PerformedLoad, { state }: CacheRuntime): boolean {
  return [...(groupsReadAt ?? [])].some(([group, readAt]) => groupChangedSince(state.changes, readAt, [group]));
}

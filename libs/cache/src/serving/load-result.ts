import type { CacheKey } from '../core/cache-key.js';
import type { LoadResult } from '../core/coherent-cache.js';
import type { Sources } from '../core/sources.js';
import { listedKeyOf } from '../core/stored-key.js';
import type { CacheRuntime } from './cache-runtime.js';
import { groupKeys, groupsPerEntryMax } from './group-keys.js';
import type { CachedResponse } from './response/cached-response.js';
import { Payload, type Approval, type Audience } from './response/payload.js';
import type { Loaded } from './loaded.js';
import type { LookUp } from './look-up-terms.js';

/** The headers of a load that may belong to its caller, so that no other request may receive its response. */
export interface CallerHeaders {
  readonly names: readonly string[];
  readonly route: string;
  /** What the handler returned. */
  readonly result: unknown;
}

/** The result of running a handler: the body, and the status and headers that the handler set. */
export type LoadedResponse = Loaded<unknown> & {
  readonly response?: CachedResponse | undefined;
  readonly audience?: Audience | undefined;
  readonly approval?: Approval | undefined;
  readonly callerHeaders?: CallerHeaders | undefined;
};

/** Accepts any value, because a load function of the application may break its contract. */
export function callerHeadersOf(loaded: unknown): CallerHeaders | undefined {
  return (Object(loaded) as LoadedResponse).callerHeaders;
}

/**
 * The estimated memory overhead of a cache entry (`entryBytes`), and the additional overhead for each invalidation
 * group that the entry belongs to (`groupBytes`).
 */
const entryBytes = 700;
const groupBytes = 150;

/**
 * Converts the result of a load function to the core's `LoadResult`, with a copy of the value.
 *
 * @throws UnversionedValueError, UnusableGroupsError or UncopyableError if the result cannot be stored.
 */
export function toResult(
  { config, mode }: Pick<CacheRuntime, 'config' | 'mode'>,
  key: CacheKey,
  loaded: LoadedResponse,
  how: Pick<LookUp, 'keep' | 'groups' | 'mayKeepJson'> & { readonly sources?: Sources },
): LoadResult<Payload> {
  const version = mode.versionOf(key, loaded);
  if (typeof loaded !== 'object' || loaded === null || !('value' in loaded || loaded.absent === true))
    throw new TypeError(
      `The loader for ${listedKeyOf(key)} returned neither { value } nor { absent: true }. Return one of these, or use wrap, which takes the plain value. Nothing was stored.`,
    );
  const groups = groupKeys(key, how.groups, loaded.groups);
  const { ttlMs = config.ttlMs, staleWhileRevalidateMs, ...others } = how.keep ?? {};
  // The copy keeps work that outlives the load from changing the entry's sources.
  const sources = how.sources?.size ? new Map(how.sources) : undefined;
  const indexBytes = (groups.length + 2 * (sources?.size ?? 0)) * groupBytes;
  const bytes = groups.length > groupsPerEntryMax ? Infinity : entryBytes + 2 * key.length + indexBytes;
  if (loaded.absent === true) {
    const keep = { ...others, staleWhileRevalidateMs };
    return { kind: 'absence', version, groups, sources, keep, ...(bytes === Infinity && { bytes }) };
  }
  const { value, response } = loaded;
  // `staleWhileRevalidateMs` is ignored if the handler set a status or headers, because a background load has no
  // response on which the handler could set them again.
  const mayServeStale = response === undefined;
  const payload = new Payload(value, response, { mayBeJson: how.mayKeepJson === true });
  payload.audience = loaded.audience;
  payload.approval = loaded.approval;
  return {
    kind: 'value',
    value: payload,
    bytes: bytes + payload.bytes,
    version,
    groups,
    sources,
    keep: { ...others, ttlMs, staleWhileRevalidateMs: mayServeStale ? staleWhileRevalidateMs : 0 },
  };
}

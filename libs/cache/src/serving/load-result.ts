import type { CacheKey } from '../core/cache-key.js';
import type { Approval } from '../core/cache-state.js';
import type { LoadResult } from '../core/coherent-cache.js';
import type { Sources } from '../core/sources.js';
import { listedKeyOf } from '../core/stored-key.js';
import type { CacheRuntime } from './cache-runtime.js';
import { groupKeys, groupsPerEntryMax } from './group-keys.js';
import { Payload, type StoredHeaders } from './response/payload.js';
import type { Loaded } from './loaded.js';
import type { LookUp } from './look-up-terms.js';

/** The result of a route's method, with the headers that are stored with it. */
export type LoadedResponse = Loaded<unknown> & {
  readonly headers?: StoredHeaders | undefined;
  readonly approval?: Approval | undefined;
};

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
  terms: Pick<LookUp, 'keep' | 'groups'> & { readonly sources?: Sources },
): LoadResult<Payload> {
  const version = mode.versionOf(key, loaded);
  if (typeof loaded !== 'object' || loaded === null || !('value' in loaded || loaded.absent === true))
    throw new TypeError(
      `The loader for ${listedKeyOf(key)} returned neither { value } nor { absent: true }. Return one of these, or use wrap, which takes the plain value. Nothing was stored.`,
    );
  // A route's entry can join further groups, so it needs its own list.
  const groups = [...groupKeys(key, terms.groups, loaded.groups)];
  const keep = { ...terms.keep, ttlMs: terms.keep?.ttlMs ?? config.ttlMs };
  // The copy keeps work that outlives the load from changing the entry's sources.
  const sources = terms.sources?.size ? new Map(terms.sources) : undefined;
  const indexBytes = (groups.length + 2 * (sources?.size ?? 0)) * groupBytes;
  const bytes = groups.length > groupsPerEntryMax ? Infinity : entryBytes + 2 * key.length + indexBytes;
  const facts = { version, groups, sources, keep, approval: loaded.approval };
  if (loaded.absent === true) return { kind: 'absence', ...facts, ...(bytes === Infinity && { bytes }) };
  const value = new Payload(loaded.value, loaded.headers);
  return { kind: 'value', value, bytes: bytes + value.bytes, ...facts };
}

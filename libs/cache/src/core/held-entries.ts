import { collectionOf, wholeCollection, type CacheKey } from './cache-key.js';
import { heldUnder, slotsOf, type CoherentCacheState, type Entry } from './cache-state.js';
import { recordChange } from './key-history.js';
import { baseTargetOf, targetOf } from './key-spelling.js';

/** Stores the entry, updates the indexes, and enforces `maxBytes`. Returns the keys that were evicted to make room. */
export function store<V>(cache: CoherentCacheState<V>, key: CacheKey, entry: Entry<V>): readonly CacheKey[] {
  const slots = slotsOf(cache, entry);
  const isHeld = cache.members.get(wholeCollection(collectionOf(key)))?.has(key) === true;
  const replaced = isHeld ? heldUnder(cache, key) : undefined;
  if (replaced !== undefined) unindex(cache, key, replaced);
  for (const others of [cache.values, cache.absences, cache.privates]) if (others !== slots) others.delete(key);
  if (baseTargetOf(key) !== key) cache.hasVariants = true;
  index(cache, key, entry);
  const evicted = slots.set(key, entry);
  if (evicted !== undefined) unindex(cache, evicted.key, evicted.value);
  const keys = evicted === undefined ? [] : [evicted.key];
  while (cache.bytes.shared + cache.bytes.private > (cache.limits.maxBytes ?? Infinity)) {
    const victim = victimFor(cache, key);
    if (victim === undefined) break;
    remove(cache, victim);
    keys.push(victim);
  }
  return keys;
}

export function remove<V>(cache: CoherentCacheState<V>, key: CacheKey): boolean {
  const entry = heldUnder(cache, key);
  if (entry === undefined) return false;
  unindex(cache, key, entry);
  return slotsOf(cache, entry).delete(key);
}

/**
 * Removes the entries of the keys, and returns their number. An index set that loses all its keys is cleared in one step,
 * because deleting from a large set misses the processor's cache for each key.
 */
export function removeEach<V>(cache: CoherentCacheState<V>, keys: Iterable<CacheKey>): number {
  const losses = new Map<Set<CacheKey>, { index: Index; target: CacheKey; lost: CacheKey[] }>();
  let count = 0;
  for (const key of keys) {
    const entry = heldUnder(cache, key);
    if (entry === undefined) continue;
    count += 1;
    slotsOf(cache, entry).delete(key);
    cache.bytes[entry.scope] -= entry.bytes ?? 0;
    forEachTarget(cache, key, entry, (index, target) => {
      const indexed = index.get(target);
      if (indexed === undefined) return;
      const lost = losses.get(indexed)?.lost;
      if (lost === undefined) losses.set(indexed, { index, target, lost: [key] });
      // An entry visits a target twice if it has two sources in one collection.
      else if (lost.at(-1) !== key) lost.push(key);
    });
  }
  for (const [indexed, { index, target, lost }] of losses) {
    if (lost.length === indexed.size && [...indexed].every((key, at) => key === lost[at])) indexed.clear();
    else for (const key of lost) indexed.delete(key);
    if (indexed.size === 0) index.delete(target);
  }
  return count;
}

/** Adds groups to an entry that has its own list of them, whether it is still held or not. */
export function addGroups<V>(
  cache: CoherentCacheState<V>,
  key: CacheKey,
  entry: Entry<V>,
  groups: readonly CacheKey[],
): void {
  const isHeld = heldUnder(cache, key) === entry;
  if (isHeld) unindex(cache, key, entry);
  (entry.groups as CacheKey[]).push(...groups);
  if (isHeld) index(cache, key, entry);
}

/**
 * Removes the entries that were built from the key, and keeps loads that have read it from being stored. Returns the
 * number of removed entries.
 */
export function removeDependents<V>(cache: CoherentCacheState<V>, key: CacheKey): number {
  recordChange(cache, key);
  if (cache.dependents.size === 0) return 0;
  return removeEach(cache, cache.dependents.get(baseTargetOf(key)) ?? []);
}

export function removeAll<V>(cache: CoherentCacheState<V>): void {
  for (const held of [cache.values, cache.absences, cache.privates, cache.heldVariants, cache.members]) held.clear();
  cache.dependents.clear();
  cache.bytes.shared = 0;
  cache.bytes.private = 0;
}

/**
 * Picks the entry to evict when the cache exceeds `maxBytes`. It is a shared or a private (per-user) entry, whichever
 * kind uses more memory, so that neither kind can displace the other completely.
 */
function victimFor<V>({ bytes, values, privates }: CoherentCacheState<V>, newcomer: CacheKey): CacheKey | undefined {
  for (const slots of bytes.private > bytes.shared ? [privates, values] : [values, privates])
    for (const [key] of slots.entries()) if (key !== newcomer) return key;
  return undefined;
}

type Index = Map<CacheKey, Set<CacheKey>>;

function index<V>(cache: CoherentCacheState<V>, key: CacheKey, entry: Entry<V>): void {
  cache.bytes[entry.scope] += entry.bytes ?? 0;
  forEachTarget(cache, key, entry, (keys, target) => keys.getOrInsertComputed(target, () => new Set()).add(key));
}

function unindex<V>(cache: CoherentCacheState<V>, key: CacheKey, entry: Entry<V>): void {
  cache.bytes[entry.scope] -= entry.bytes ?? 0;
  forEachTarget(cache, key, entry, (keys, target) => {
    const members = keys.get(target);
    if (members?.delete(key) === true && members.size === 0) keys.delete(target);
  });
}

/** Visits the targets whose invalidation removes the entry, other than its own key, each with its index. */
function forEachTarget<V>(
  { heldVariants, members, dependents }: CoherentCacheState<V>,
  key: CacheKey,
  { groups, sources }: Entry<V>,
  visit: (keys: Index, target: CacheKey) => void,
): void {
  const base = baseTargetOf(key);
  if (base !== key) visit(heldVariants, base);
  visit(members, wholeCollection(collectionOf(key)));
  for (const group of groups) visit(members, targetOf(group));
  for (const source of sources?.keys() ?? []) {
    visit(dependents, source);
    visit(dependents, wholeCollection(collectionOf(source)));
  }
}

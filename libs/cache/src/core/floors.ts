import type { CacheKey } from './cache-key.js';
import { targetOf } from './key-spelling.js';
import { keysCovering } from './stored-key.js';
import { beforeAnyVersion, compareVersions, newerOf, type Version } from './version.js';

/**
 * The floors of all keys. A floor is the oldest version that may still be stored under a key, and each versioned
 * invalidation raises it.
 *
 * The number of floors is bounded: the least recently raised floor is merged into the global floor, which applies to
 * every key. This is safe because the versions of all keys come from one counter of writes. At worst, it causes a load
 * to be repeated.
 */
export interface Floors {
  readonly max: number;
  readonly byKey: Map<CacheKey, Version>;
  global: Version;
}

export function emptyFloors(max: number): Floors {
  return { max, byKey: new Map(), global: beforeAnyVersion };
}

const noGroups: readonly CacheKey[] = Object.freeze([]);

/**
 * Returns the oldest version that may be stored under a key (its floor). This is the newest of the floors of the key,
 * the key without its variant suffix, its collection, its invalidation groups and the whole cache.
 */
export function floorOf(floors: Floors, key: CacheKey, groups: readonly CacheKey[] = noGroups): Version {
  let floor = floors.global;
  const raise = (about: CacheKey) => {
    const raised = floors.byKey.get(targetOf(about));
    if (raised !== undefined) floor = newerOf(floor, raised);
  };
  for (const covering of keysCovering(key)) raise(covering);
  for (const group of groups) raise(group);
  return floor;
}

/**
 * Raises the oldest version that may be stored under a key (its floor), and never lowers it.
 *
 * Returns false if nothing changed. Either the key's own floor was already at least as high, because the invalidation
 * is late or a duplicate, or the invalidation comes from an earlier run of the data owner, whose values can no longer
 * be stored.
 */
export function raiseFloor(floors: Floors, given: CacheKey, version: Version): boolean {
  if (version.epoch < floors.global.epoch) return false;
  const key = targetOf(given);
  const own = floors.byKey.get(key);
  if (own !== undefined && compareVersions(own, version) >= 0) return false;
  floors.byKey.delete(key);
  floors.byKey.set(key, version);
  if (floors.byKey.size > floors.max) forgetOldest(floors);
  return true;
}

export function raiseGlobalFloor(floors: Floors, version: Version): void {
  floors.global = newerOf(floors.global, version);
}

export function clearFloors(floors: Floors): void {
  floors.byKey.clear();
  floors.global = beforeAnyVersion;
}

function forgetOldest(floors: Floors): void {
  for (const [key, version] of floors.byKey) {
    floors.byKey.delete(key);
    raiseGlobalFloor(floors, version);
    return;
  }
}

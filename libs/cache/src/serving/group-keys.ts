import { cacheGroup, type CacheKey } from '../core/cache-key.js';
import { listedKeyOf } from '../core/stored-key.js';
import { UnusableGroupsError } from './cache-errors.js';

/**
 * The key that means "all entries" in messages between instances. It cannot collide with an application's key, because
 * keys of the form `groups/<name>` (invalidation tags) never have an empty name.
 */
export const everything: CacheKey = 'groups/';

/** The maximum number of invalidation groups of one entry. A value with more groups is served but not stored. */
export const groupsPerEntryMax = 1000;

const none: readonly CacheKey[] = Object.freeze([]);

/**
 * Converts lists of group names to group keys, without duplicates.
 *
 * @throws UnusableGroupsError if a name is not a string.
 */
export function groupKeys(key: CacheKey, ...lists: readonly (readonly string[] | undefined)[]): readonly CacheKey[] {
  if (lists.every((list) => list === undefined || list.length === 0)) return none;
  const names: readonly unknown[] = lists.flatMap((list) => list ?? []);
  const unusable = names.filter((name) => typeof name !== 'string');
  if (unusable.length > 0) throw new UnusableGroupsError(listedKeyOf(key), unusable);
  return [...new Set((names as readonly string[]).map(cacheGroup))];
}

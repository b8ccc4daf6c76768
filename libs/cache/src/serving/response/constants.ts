import { types } from 'node:util';

import { hasHiddenState } from './hidden-state.js';

/**
 * Records in `known`, for a frozen object and the frozen objects that it holds, whether each is a constant. Nothing can
 * change a constant at any depth, so callers can share it.
 *
 * @returns The values of the properties of the newly found constants, for an estimate of their memory.
 */
export function findConstants(root: object, known: Map<object, boolean>): unknown[] {
  const contents = new Map<object, unknown[] | undefined>([[root, contentsOf(root)]]);
  const holders = new Map<object, object[]>();
  const mutable = new Set<object>();
  for (const [value, held] of contents) {
    if (held === undefined) mutable.add(value);
    for (const each of (held ?? []).filter((item): item is object => Object(item) === item)) {
      if (known.get(each) === true) continue;
      holders.getOrInsert(each, []).push(value);
      if (!contents.has(each)) contents.set(each, known.has(each) ? undefined : contentsOf(each));
    }
  }
  for (const value of mutable) for (const holder of holders.get(value) ?? []) mutable.add(holder);
  for (const value of contents.keys()) known.set(value, !mutable.has(value));
  return [...contents].flatMap(([value, held]) => (mutable.has(value) ? [] : held));
}

/** Returns undefined if the object itself can change. A `Map`, a `Date` or a buffer can, although it is frozen. */
function contentsOf(value: object): unknown[] | undefined {
  if (typeof value === 'function' || types.isProxy(value) || !Object.isFrozen(value) || hasHiddenState(value))
    return undefined;
  const properties = Reflect.ownKeys(value).map((name) => Object.getOwnPropertyDescriptor(value, name) ?? {});
  return properties.every((each) => 'value' in each) ? properties.map((each): unknown => each.value) : undefined;
}

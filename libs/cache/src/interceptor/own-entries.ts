import { types } from 'node:util';

import { inspectProvider } from '../integrations/inspect-provider.js';

// These functions call no getter, because one may throw or have an effect. They do read through proxies, because Nest's
// `instrument` option can replace every provider with one. A proxy that throws, as in nestjs-cls, counts as empty.

export type Entry = readonly [name: string, value: unknown];

/** Returns the entries of a map, or the own properties of an object. A set also has its members, named by position. */
export function entriesOf(holder: unknown): readonly Entry[] {
  if (typeof holder !== 'object' || holder === null) return [];
  return inspectProvider((): readonly Entry[] => {
    if (holder instanceof Map)
      return [...holder].filter((entry): entry is [string, unknown] => typeof entry[0] === 'string');
    const own = Object.keys(holder).map((name): Entry => [name, Object.getOwnPropertyDescriptor(holder, name)?.value]);
    return isSet(holder) ? [...own, ...membersOf(holder).map((each, offset): Entry => [String(offset), each])] : own;
  }, []);
}

export function isPlainData(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return inspectProvider(
    () =>
      Array.isArray(value) ||
      value instanceof Map ||
      isSet(value) ||
      valueOf(valueOf(value, 'constructor'), 'name') === 'Object',
    false,
  );
}

/** The first check finds a set of another realm, and the second a proxy of a set. */
function isSet(value: object): value is ReadonlySet<unknown> {
  return types.isSet(value) || value instanceof Set;
}

/** The iterator of a subclass may hide members or have an effect, but a proxy offers no other way to read them. */
function membersOf(set: ReadonlySet<unknown>): readonly unknown[] {
  return inspectProvider(() => [...(types.isSet(set) ? Set.prototype.values.call(set) : set)], []);
}

/** Returns the value of an own or inherited property, or undefined for an accessor. */
function valueOf(holder: unknown, name: string): unknown {
  if (Object(holder) !== holder) return undefined;
  const own = Object.getOwnPropertyDescriptor(holder, name);
  return own === undefined ? valueOf(Object.getPrototypeOf(holder), name) : own.value;
}

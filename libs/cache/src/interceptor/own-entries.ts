import { EventEmitter } from 'node:events';
import { types } from 'node:util';

import { inspectProvider } from '../integrations/inspect-provider.js';

// These functions call no getter, because one may throw or have an effect. They do read through proxies, because Nest's
// `instrument` option can replace every provider with one. A proxy that throws, as in nestjs-cls, counts as empty.

export type Entry = readonly [name: string, value: unknown];

/** Returns the entries of a map, or the own properties of an object. A set also has its members, named by position. */
export function entriesOf(holder: unknown): readonly Entry[] {
  if (!isObject(holder)) return [];
  return inspectProvider((): readonly Entry[] => {
    if (holder instanceof Map)
      return [...holder].filter((entry): entry is [string, unknown] => typeof entry[0] === 'string');
    const own = propertiesOf(holder);
    return isSet(holder) ? [...own, ...membersOf(holder).map((each, offset): Entry => [String(offset), each])] : own;
  }, []);
}

/**
 * Returns the entries of a plain object, an array or a map, whose values are only compared by identity. A set has one
 * entry for all its members, because naming each member of a large, shared set would slow down every miss.
 */
export function partsOf(value: unknown): readonly Entry[] {
  if (!isPlainData(value)) return [];
  return inspectProvider(
    (): readonly Entry[] =>
      isSet(value) ? [...propertiesOf(value), ['members', new Members(membersOf(value))]] : entriesOf(value),
    [],
  );
}

/**
 * Returns the public fields of an instance of a class. An emitter, such as a socket or a connection, has none, because
 * it changes by itself.
 */
export function fieldsOf(value: unknown): readonly Entry[] {
  const isSkipped = (): boolean => value instanceof EventEmitter || ArrayBuffer.isView(value) || isPlainData(value);
  const fields = inspectProvider(isSkipped, true) ? [] : entriesOf(value);
  return fields.filter(([name]) => !name.startsWith('_'));
}

/** Whether the list has this name, or that of an object that contains the value. */
export function isCovered(name: string, names: readonly string[]): boolean {
  return names.some((each) => name === each || name.startsWith(`${each}.`));
}

/** Compares the values of two entries. */
export function isSame(one: unknown, other: unknown): boolean {
  return Object.is(one, other) || Members.areEqual(one, other);
}

/** The members that a set had when it was read. */
class Members {
  readonly #list: readonly unknown[];

  constructor(list: readonly unknown[]) {
    this.#list = list;
  }

  /** Unlike `instanceof`, the check for a private field calls no trap of a proxy. */
  static areEqual(one: unknown, other: unknown): boolean {
    const [a, b] = [one, other].map((each) => (isObject(each) && #list in each ? each.#list : undefined));
    return a !== undefined && a.length === b?.length && a.every((member, offset) => Object.is(member, b[offset]));
  }
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

function propertiesOf(holder: object): readonly Entry[] {
  return Object.keys(holder).map((name) => [name, Object.getOwnPropertyDescriptor(holder, name)?.value]);
}

export function isPlainData(value: unknown): value is object {
  if (!isObject(value)) return false;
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
export function isSet(value: object): value is ReadonlySet<unknown> {
  return types.isSet(value) || value instanceof Set;
}

/** The iterator of a subclass may hide members or have an effect, but a proxy offers no other way to read them. */
export function membersOf(set: ReadonlySet<unknown>): readonly unknown[] {
  return inspectProvider(() => [...(types.isSet(set) ? Set.prototype.values.call(set) : set)], []);
}

/** Returns the value of an own or inherited property, or undefined for an accessor. */
export function valueOf(holder: unknown, name: string): unknown {
  if (Object(holder) !== holder) return undefined;
  const own = Object.getOwnPropertyDescriptor(holder, name);
  return own === undefined ? valueOf(Object.getPrototypeOf(holder), name) : own.value;
}

import { inspectProvider } from '../integrations/inspect-provider.js';

// These functions call no getter, because one may throw or have an effect. They do read through proxies, because Nest's
// `instrument` option can replace every provider with one. A proxy that throws, as in nestjs-cls, counts as empty.

export type Entry = readonly [name: string, value: unknown];

/** Returns the entries of a map, or the own properties of an object. */
export function entriesOf(holder: unknown): readonly Entry[] {
  if (typeof holder !== 'object' || holder === null) return [];
  return inspectProvider((): readonly Entry[] => {
    if (holder instanceof Map)
      return [...holder].filter((entry): entry is [string, unknown] => typeof entry[0] === 'string');
    return Object.keys(holder).map((name) => [name, Object.getOwnPropertyDescriptor(holder, name)?.value]);
  }, []);
}

export function isPlainData(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return inspectProvider(
    () => Array.isArray(value) || value instanceof Map || valueOf(valueOf(value, 'constructor'), 'name') === 'Object',
    false,
  );
}

/** Returns the value of an own or inherited property, or undefined for an accessor. */
function valueOf(holder: unknown, name: string): unknown {
  if (Object(holder) !== holder) return undefined;
  const own = Object.getOwnPropertyDescriptor(holder, name);
  return own === undefined ? valueOf(Object.getPrototypeOf(holder), name) : own.value;
}

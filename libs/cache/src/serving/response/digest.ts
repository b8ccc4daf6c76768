import { hash } from 'node:crypto';
import { types } from 'node:util';

import type { CacheKey } from '../../core/cache-key.js';
import { extendedArrays } from './copy.js';
import type { Payload } from './payload.js';
import { BufferedStream } from './streamed-body.js';

/**
 * Returns a digest that is the same in all processes for equal values with equal groups. It is undefined if a caller
 * could distinguish two such values, for example by a function in them or by the headers of a response.
 */
export function digestOf({ held, headers, fingerprint }: Payload, groups: readonly CacheKey[]): string | undefined {
  if ('digest' in fingerprint) return fingerprint.digest;
  if (headers !== undefined || held instanceof BufferedStream) return undefined;
  const parts: unknown[] = [[...groups].sort()];
  const isReliable = describe(held, parts, new Map());
  return (fingerprint.digest = isReliable
    ? hash('sha256', JSON.stringify(parts), 'base64url').slice(0, 22)
    : undefined);
}

/**
 * Appends a description of a result of `copyOf` that is unambiguous as JSON. An array in it announces an object, or
 * stands for a primitive that JSON lacks. Returns false if there is no such description.
 */
function describe(value: unknown, parts: unknown[], seen: Map<object, number>): boolean {
  if (typeof value === 'function' || typeof value === 'symbol') return false;
  if (isJsonScalar(value)) parts.push(value);
  else if (typeof value !== 'object' || value === null) parts.push([typeof value, String(value)]);
  else if (seen.has(value)) parts.push([seen.get(value)]);
  else {
    seen.set(value, seen.size);
    const className = (Object.getPrototypeOf(value) as object | null)?.constructor?.name;
    const contents = nativeContentsOf(value, className) ?? propertiesOf(value, className);
    parts.push([className, contents.length]);
    for (const each of contents) if (!describe(each, parts, seen)) return false;
  }
  return true;
}

function isJsonScalar(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  return typeof value === 'string' || typeof value === 'boolean' || value === null;
}

function nativeContentsOf(value: object, className: string | undefined): readonly unknown[] | undefined {
  if (className === 'Object') return undefined;
  if (Array.isArray(value))
    return extendedArrays.has(value) ? [true, ...propertiesOf(value, className)] : [false, ...value];
  if (types.isDate(value)) return [value.getTime()];
  if (types.isMap(value) || types.isSet(value)) return [...value];
  if (types.isArrayBuffer(value)) return [hash('sha256', new Uint8Array(value))];
  if (types.isTypedArray(value)) return [hash('sha256', value)];
  const tag: unknown = Reflect.get(value, Symbol.toStringTag);
  if (types.isRegExp(value) || value instanceof URL || String(tag).startsWith('Temporal.')) return [String(value)];
  return undefined;
}

function propertiesOf(value: object, className: string | undefined): readonly unknown[] {
  const contents: unknown[] = [];
  // The copy of a plain object has only enumerable properties, which are much faster to list.
  const names = className === 'Object' ? Object.keys(value) : Object.getOwnPropertyNames(value);
  for (const name of [...names, ...Object.getOwnPropertySymbols(value)]) {
    const property: unknown = Reflect.get(value, name);
    // decimal.js, which Prisma uses, stores its class in each instance.
    contents.push(String(name), name === 'constructor' && typeof property === 'function' ? property.name : property);
  }
  return contents;
}

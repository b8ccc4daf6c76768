import { types } from 'node:util';

import { copierIfPossible } from './copy.js';
import { hasPrivateState, isRoot } from './hidden-state.js';

/** What cannot be copied as a whole is taken apart down to this depth. */
const depthMax = 8;

const originals = new WeakMap<object, unknown>();

/** Returns the thrown value of which `error` is a copy, if it is one. */
export function originalOf(error: unknown): unknown {
  return originals.get(error as object);
}

/**
 * Records the present state of a thrown value, and returns a function that makes copies with its class. They share only
 * what cannot be copied, such as a socket. Returns undefined if the value has private state.
 */
export function errorCopierOf(error: unknown): (() => unknown) | undefined {
  if (typeof error !== 'object' || error === null) return () => error;
  if (isPrivate(error) && copierIfPossible(error) === undefined) return undefined;
  const recorded = partialCopyOf(error, 0, new Map());
  return () => {
    const copy = partialCopyOf(recorded, 0, new Map()) as object;
    originals.set(copy, error);
    return copy;
  };
}

/** A filter writes to the body or the cause of an exception, even if a part of that cannot be copied. */
function partialCopyOf(value: unknown, depth: number, copies: Map<object, object>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value);
  const copier = copierIfPossible(value);
  if (copier !== undefined) return copier();
  const prototype = Object.getPrototypeOf(value) as object | null;
  const isError = types.isNativeError(value) || prototype === DOMException.prototype;
  const isData = isError || Array.isArray(value) || prototype === null || isRoot(prototype);
  if ((depth > 0 && !isData) || depth === depthMax || isPrivate(value)) return value;
  const copy = Object.setPrototypeOf(emptyLike(value), prototype) as object;
  copies.set(value, copy);
  const properties: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(value);
  // V8's accessor would return the stack of the copy.
  if (isError) properties['stack'] = { value: (value as Error).stack, writable: true, configurable: true };
  for (const each of Object.values(properties))
    if ('value' in each) each.value = partialCopyOf(each.value, depth + 1, copies);
  return Object.defineProperties(copy, properties);
}

function emptyLike(value: object): object {
  if (value instanceof DOMException) return new DOMException(value.message, value.name);
  return types.isNativeError(value) ? new Error() : Array.isArray(value) ? [] : {};
}

/** The constructor of a `DOMException` restores its private state. */
function isPrivate(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  return prototype !== null && prototype !== DOMException.prototype && hasPrivateState(prototype);
}

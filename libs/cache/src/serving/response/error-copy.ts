import { types } from 'node:util';

import { copierIfPossible } from './copy.js';
import { hasPrivateState } from './hidden-state.js';

type Copier = () => unknown;

const originals = new WeakMap<object, unknown>();

/** Returns the thrown value of which `error` is a copy, if it is one. */
export function originalOf(error: unknown): unknown {
  return originals.get(error as object);
}

/**
 * Records the present state of a thrown value, and returns a function that makes copies with its class. They share only
 * what cannot be copied, such as a socket or the `cause`. Returns undefined if the value has private state.
 */
export function errorCopierOf(error: unknown): Copier | undefined {
  if (typeof error !== 'object' || error === null) return () => error;
  const copier =
    copierIfPossible(error) ?? partialCopierOf(error, (held) => copierIfPossible(held) ?? bodyCopierOf(held));
  if (copier === undefined) return undefined;
  return () => {
    const copy = copier() as object;
    originals.set(copy, error);
    return copy;
  };
}

/** A filter writes to the body of an exception, even if a part of that body cannot be copied. */
function bodyCopierOf(body: unknown): Copier | undefined {
  const isPlain = Object.getPrototypeOf(Object.getPrototypeOf(body) ?? body) === null;
  return isPlain ? partialCopierOf(body as object, copierIfPossible) : undefined;
}

function partialCopierOf(value: object, copierOf: (held: unknown) => Copier | undefined): Copier | undefined {
  const prototype = Object.getPrototypeOf(value) as object | null;
  const isDomException = prototype === DOMException.prototype;
  if (!isDomException && hasPrivateState(prototype ?? {})) return undefined;
  const { name, message, stack } = value as Error;
  const isError = types.isNativeError(value);
  const descriptors: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(value);
  // V8's accessor would return the stack of the copy.
  if (isError) descriptors['stack'] = { value: stack, writable: true, configurable: true };
  const copiers = Object.entries(descriptors).map(([key, { value: held }]) => [key, copierOf(held)] as const);
  return () => {
    const own = { ...descriptors };
    for (const [key, copier] of copiers)
      if (copier !== undefined && 'value' in (own[key] ?? {})) own[key] = { ...own[key], value: copier() };
    const copy = isDomException ? new DOMException(message, name) : isError ? new Error() : {};
    return Object.defineProperties(Object.setPrototypeOf(copy, prototype), own);
  };
}

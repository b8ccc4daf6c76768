import { types } from 'node:util';

const privateStateByPrototype = new WeakMap<object, boolean>();

/**
 * Matches private state in the source text of a class, which is the only place where it can be detected. It appears as
 * `.#name`, as the helper calls that compilers generate for that syntax, or as a WeakMap lookup.
 */
const privateNames = /\.#[\p{ID_Start}$_]|_classPrivate|_class_private|__private[GS]et|\.get\(this\)|\[native code\]/u;

export function hasPrivateState(prototype: object): boolean {
  return privateStateByPrototype.getOrInsertComputed(prototype, () => {
    if (isBuiltInBase(prototype) || isBuiltInError(prototype)) return false;
    // A built-in iterator has no constructor.
    const isMatch = ['constructor', 'next'].some((name) => privateNames.test(sourceOf(prototype, name)));
    return isMatch || hasPrivateState(Object.getPrototypeOf(prototype) as object);
  });
}

/**
 * Whether an object may have state that its properties do not show. An instance that has methods but no properties
 * probably keeps its state in a WeakMap.
 */
export function hasHiddenState(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null) return false;
  if (types.isNativeError(value) || hasPrivateState(prototype)) return true;
  return Object.keys(value).length === 0 && Reflect.ownKeys(value).length === 0 && hasMethods(prototype);
}

export function hasMethods(prototype: object): boolean {
  if (isBuiltInBase(prototype)) return false;
  const isMethod = (name: PropertyKey): boolean => {
    const member = Object.getOwnPropertyDescriptor(prototype, name) ?? {};
    return name !== 'constructor' && (!('value' in member) || typeof member.value === 'function');
  };
  return Reflect.ownKeys(prototype).some(isMethod) || hasMethods(Object.getPrototypeOf(prototype) as object);
}

/** Apart from its stack, a built-in error has all of its state in properties. */
function isBuiltInError(prototype: object): boolean {
  return /^function \w*Error\(\) \{ \[native/.test(sourceOf(prototype, 'constructor'));
}

function sourceOf(prototype: object, name: string): string {
  const member: unknown = Object.getOwnPropertyDescriptor(prototype, name)?.value;
  return typeof member === 'function' ? Function.prototype.toString.call(member) : '';
}

/** Whether this is `Object.prototype` or `Array.prototype`, which is itself an array. */
export function isBuiltInBase(prototype: object): boolean {
  return Array.isArray(prototype) || isRoot(prototype);
}

/** Whether this is `Object.prototype`, of this realm or of another one. */
export function isRoot(prototype: object): boolean {
  return Object.getPrototypeOf(prototype) === null;
}

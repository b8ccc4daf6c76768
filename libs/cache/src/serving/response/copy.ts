import { EventEmitter } from 'node:events';
import { types } from 'node:util';

import { hasSameObjectId, isMongooseDocument, isObjectIdPrototype } from '../../integrations/mongoose.js';

/** The estimated memory of an object (`objectBytes`), and of one property or array element (`slotBytes`). */
const objectBytes = 56;
const slotBytes = 24;

/** Thrown when a copy of a value would differ from the original, or would share state with it. */
export class UncopyableError extends Error {
  override readonly name = 'UncopyableError';
}

interface Walk {
  readonly known: Map<object, object>;
  /**
   * Names the class of the outermost instance that is being copied. A function inside an instance cannot be copied,
   * because it may be bound to the original.
   */
  within: string | undefined;
  /** Always true inside a Mongoose document, because its copy would not track changes to its arrays for `save`. */
  rejectsObjectIds: boolean;
  /** Whether the original is itself an unmodified copy. */
  readonly isOfCopy: boolean;
  bytes: number;
}

/**
 * Returns a deep copy that shares no mutable state with the original, so that callers cannot modify a cached value.
 * Prototypes are preserved, so serializers see the same classes as they would without the cache.
 *
 * @throws UncopyableError for an instance that has private state, or its own accessors, functions or event emitters.
 */
export function copyOf<T>(value: T, options?: Pick<Walk, 'isOfCopy'>): T {
  return typeof value === 'object' && value !== null ? (measuredCopyOf(value, options).copy as T) : value;
}

/** Works like `copyOf`, and also estimates the memory of the copy and its JSON together. */
export function measuredCopyOf(
  value: unknown,
  { isOfCopy = false, rejectsObjectIds = false } = {},
): { readonly copy: unknown; readonly bytes: number } {
  const walk: Walk = { known: new Map(), within: undefined, rejectsObjectIds, isOfCopy, bytes: 0 };
  return { copy: copied(value, walk), bytes: walk.bytes };
}

/**
 * Copies bytes into an unpooled Buffer. A small cached slice of Node's buffer pool would retain up to 64 KiB of
 * unrelated memory.
 */
export function ownBytes(bytes: Uint8Array): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}

function copied(value: unknown, walk: Walk): unknown {
  walk.bytes += typeof value === 'string' ? slotBytes + 2 * value.length : slotBytes;
  if (typeof value === 'function' && walk.within !== undefined)
    throw new UncopyableError(`${walk.within} holds a function`);
  if (typeof value !== 'object' || value === null) return value;
  const before = walk.known.get(value);
  // A document's `ObjectId` must be rejected even if it has already been copied outside the document.
  if (before !== undefined && !(walk.rejectsObjectIds && isObjectIdPrototype(Object(Object.getPrototypeOf(value)))))
    return before;
  walk.bytes += objectBytes;
  if (Array.isArray(value)) return copiedArray(value, walk);
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null || isRoot(prototype)) return copiedProperties(value, prototype, walk);
  return copiedNative(value, prototype, walk) ?? copiedInstance(value, prototype, walk);
}

/** The copied arrays that have a class or further properties. Searching for those on each hit would be slow. */
export const extendedArrays = new WeakSet<object>();

function copiedArray(value: readonly unknown[], walk: Walk): unknown {
  const copy: unknown[] = new Array(value.length);
  walk.known.set(value, copy);
  for (let index = 0; index < value.length; index++) copy[index] = copied(value[index], walk);
  if (!walk.isOfCopy || extendedArrays.has(value)) copyArrayExtensions(value, copy, walk);
  return copy;
}

/** Copies what a result set can have besides its rows: a class, and properties such as a total count. */
function copyArrayExtensions(value: readonly unknown[], copy: unknown[], walk: Walk): void {
  const ownNames = Object.getOwnPropertyNames(value);
  const names = ownNames.slice(ownNames.lastIndexOf('length') + 1);
  const prototype = Object.getPrototypeOf(value) as object | null;
  const isSubclass = prototype !== null && !isBuiltInBase(prototype);
  if (isSubclass || names.length > 0) extendedArrays.add(copy);
  if (isSubclass) {
    if (!hasPrivateState(prototype)) Object.setPrototypeOf(copy, prototype);
    else if ('toJSON' in value) throw new UncopyableError(`an instance of ${value.constructor.name} has private state`);
    // The copy is a plain array with the values of the class's getters. Postgres.js returns such a class.
    else names.push(...Object.getOwnPropertyNames(prototype).filter((name) => !(name in copy)));
  }
  for (const name of names) {
    const enumerable = Object.prototype.propertyIsEnumerable.call(value, name);
    const property: unknown = Reflect.get(value, name);
    // Drivers hide their own state in objects that are not enumerable.
    if (!enumerable && Object(property) === property) continue;
    Object.defineProperty(copy, name, {
      value: copied(property, walk),
      enumerable,
      configurable: true,
      writable: true,
    });
  }
}

/** Copies the properties of a plain object that serializers and the spread operator can see. */
function copiedProperties(value: object, prototype: object | null, walk: Walk): object {
  const copy = Object.create(prototype) as Record<PropertyKey, unknown>;
  walk.known.set(value, copy);
  for (const name of Object.keys(value)) {
    const property = copied((value as Record<string, unknown>)[name], walk);
    walk.bytes += name.length;
    // A plain assignment to `__proto__` would set the prototype of the copy.
    if (name === '__proto__')
      Object.defineProperty(copy, name, { value: property, enumerable: true, configurable: true, writable: true });
    else copy[name] = property;
  }
  for (const symbol of Object.getOwnPropertySymbols(value))
    copy[symbol] = copied((value as Record<symbol, unknown>)[symbol], walk);
  return copy;
}

/**
 * Copies an instance of a built-in class, or returns undefined. Subclasses of built-in classes are left to
 * `copiedInstance`. Classes are identified by name, because they may come from another realm.
 */
function copiedNative(value: object, prototype: object, walk: Walk): object | undefined {
  const remembered = <T extends object>(copy: T): T => (walk.known.set(value, copy), copy);
  const name = (prototype as { readonly constructor?: { readonly name: string } }).constructor?.name;
  if (name === 'Date' && types.isDate(value)) return remembered(new Date(value.getTime()));
  if (name === 'RegExp' && types.isRegExp(value)) return remembered(new RegExp(value));
  if (name === 'URL' && value instanceof URL) return remembered(new URL(value.href));
  if (name === 'Map' && types.isMap(value)) {
    const copy = remembered(new Map<unknown, unknown>());
    for (const [key, item] of value) copy.set(copied(key, walk), copied(item, walk));
    return copy;
  }
  if (name === 'Set' && types.isSet(value)) {
    const copy = remembered(new Set<unknown>());
    for (const item of value) copy.add(copied(item, walk));
    return copy;
  }
  if (types.isArrayBuffer(value) || types.isTypedArray(value)) {
    walk.bytes += value.byteLength;
    return remembered(Buffer.isBuffer(value) ? ownBytes(value) : value.slice(0));
  }
  // Temporal objects are immutable, so they need no copy.
  const tag = (value as { readonly [Symbol.toStringTag]?: unknown })[Symbol.toStringTag];
  return typeof tag === 'string' && tag.startsWith('Temporal.') ? value : undefined;
}

function copiedInstance(value: object, prototype: object, walk: Walk): object {
  const { within: outer, rejectsObjectIds } = walk;
  const within = outer ?? `an instance of ${(prototype as { constructor?: { name?: string } }).constructor?.name}`;
  if (value instanceof EventEmitter) throw new UncopyableError(`${within} is or holds an event emitter`);
  const seemsPrivate = hasPrivateState(prototype);
  if (seemsPrivate && (rejectsObjectIds || !isObjectIdPrototype(prototype)))
    throw new UncopyableError(`${within} has private state`);
  const copy = Object.create(prototype) as Record<PropertyKey, unknown>;
  walk.known.set(value, copy);
  walk.within = within;
  walk.rejectsObjectIds ||= isMongooseDocument(value);
  for (const name of Reflect.ownKeys(value)) {
    const property = Object.getOwnPropertyDescriptor(value, name) as PropertyDescriptor;
    if (!('value' in property)) throw new UncopyableError(`${within} has the accessor ${String(name)}`);
    // Do not copy an own `constructor` property: decimal.js, which Prisma uses, stores its class there.
    if (name !== 'constructor') property.value = copied(property.value, walk);
    // Assignment is several times faster than `defineProperty`, and equivalent unless the prototype has a setter or a
    // read-only property of that name.
    if (property.enumerable && property.writable && property.configurable && !(name in prototype))
      copy[name] = property.value;
    else Object.defineProperty(copy, name, property);
  }
  if (seemsPrivate && !walk.isOfCopy && !hasSameObjectId(value, copy))
    throw new UncopyableError(`${within} has private state`);
  walk.within = outer;
  walk.rejectsObjectIds = rejectsObjectIds;
  return copy;
}

const privateStateByPrototype = new WeakMap<object, boolean>();

/**
 * Matches private state in the source text of a class, which is the only place where it can be detected. It appears as
 * `.#name`, as the helper calls that compilers generate for that syntax, or as a WeakMap lookup.
 */
const privateNames = /\.#[\p{ID_Start}$_]|_classPrivate|_class_private|__private[GS]et|\.get\(this\)|\[native code\]/u;

function hasPrivateState(prototype: object): boolean {
  const known = privateStateByPrototype.get(prototype);
  if (known !== undefined) return known;
  const constructor: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  const parent = Object.getPrototypeOf(prototype) as object | null;
  const found =
    (typeof constructor === 'function' && privateNames.test(Function.prototype.toString.call(constructor))) ||
    (parent !== null && !isBuiltInBase(parent) && hasPrivateState(parent));
  privateStateByPrototype.set(prototype, found);
  return found;
}

/** Whether this is `Object.prototype` or `Array.prototype`, which is itself an array. */
function isBuiltInBase(prototype: object): boolean {
  return Array.isArray(prototype) || isRoot(prototype);
}

/** Whether this is `Object.prototype`, of this realm or of another one. */
function isRoot(prototype: object): boolean {
  return Object.getPrototypeOf(prototype) === null;
}

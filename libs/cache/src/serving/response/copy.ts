import { EventEmitter } from 'node:events';
import { isDeepStrictEqual, types } from 'node:util';

import { inspectProvider } from '../../integrations/inspect-provider.js';
import { hasSameObjectId, isMongooseDocument, isObjectIdPrototype } from '../../integrations/mongoose.js';
import { findConstants } from './constants.js';
import { hasHiddenState, hasPrivateState, isBuiltInBase, isRoot } from './hidden-state.js';

/** The estimated memory of an object with its part of the recipe, and of one property or array element. */
const objectBytes = 96;
const slotBytes = 24;

/** Thrown when a copy of a value would differ from the original, or would share state with it. */
export class UncopyableError extends Error {
  override readonly name = 'UncopyableError';
}

type Properties = Record<PropertyKey, unknown>;
type Clone<T = never> = (original: T) => object;
type Fill = (target: never, contents: never) => unknown;

/** What the first copy of a value has found out, so that further copies need no inspection. Numbers are offsets. */
interface Recipe {
  /** The objects of the first copy, starting with the value itself. */
  readonly objects: object[];
  /** For each object, the function that makes a shallow copy of it. */
  readonly clones: Clone[];
  /** The properties that hold objects, each as three elements: the holder, the name, and the held object. */
  readonly links: PropertyKey[];
  /** The contents that an assignment cannot add, such as the entries of a Map. */
  readonly fills: (readonly [target: number, contents: number, fill: Fill])[];
}

interface Place {
  /**
   * Names the class of the outermost instance that is being copied. A function inside an instance cannot be copied,
   * because it may be bound to the original.
   */
  readonly within?: string;
  /** True inside a Mongoose document, because its copy would not track changes to its arrays for `save`. */
  readonly rejectsObjectIds?: boolean;
}

/** The state of a first copy. It has lists instead of recursion, because linked rows can be deeper than the stack. */
interface Walk extends Recipe {
  /** The offset of each original's copy. */
  readonly known: Map<unknown, number>;
  /** Whether each frozen object is a constant, which needs no copy. */
  readonly constants: Map<object, boolean>;
  /** The properties of shallow copies that still hold an original. */
  readonly pending: (readonly [holder: number, name: PropertyKey, place: Place])[];
  /** The checks that need a complete copy. */
  readonly checks: (() => void)[];
  /** Tests whether an object in a non-enumerable property can be copied. */
  readonly isCopyable: (value: object, place: Place) => boolean;
  place: Place;
  bytes: number;
}

/**
 * Returns a deep copy that shares no mutable state with the original, so that callers cannot modify a cached value.
 * Prototypes are preserved, so serializers see the same classes as they would without the cache. An object that is
 * frozen at every depth keeps its identity.
 *
 * @throws UncopyableError for an instance that has hidden state, or its own accessors, functions or event emitters.
 */
export function copyOf<T>(value: T): T {
  return measuredCopyOf(value).copy as T;
}

/** Works like `copyOf`, and also estimates the memory. While the copy is unmodified, `again` copies it much faster. */
export function measuredCopyOf(value: unknown): { copy: unknown; bytes: number; again: () => unknown } {
  const walk = newWalk(trialCopier());
  const copy = complete(value, walk);
  return { copy, bytes: walk.bytes, again: copierOf(copy, walk) };
}

/** Returns the `again` of `measuredCopyOf`, or undefined if the value cannot be copied or one of its getters throws. */
export function copierIfPossible(value: unknown): (() => unknown) | undefined {
  return inspectProvider(() => measuredCopyOf(value).again, undefined);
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

function copierOf(copy: unknown, recipe: Recipe): () => unknown {
  // `slice` releases the spare capacity of an array.
  const [objects, clones, links] = [recipe.objects.slice(), recipe.clones.slice(), recipe.links.slice()];
  const { fills } = recipe;
  return () => {
    const copies = objects.slice();
    for (let at = 0; at < copies.length; at++) copies[at] = (clones[at] as Clone)(copies[at] as never);
    for (let at = 0; at < links.length; at += 3)
      (copies[links[at] as number] as Properties)[links[at + 1] as PropertyKey] = copies[links[at + 2] as number];
    for (const [target, contents, fill] of fills) fill(copies[target] as never, copies[contents] as never);
    return copies[0] ?? copy;
  };
}

const prototypeOf = Object.getPrototypeOf as (value: object) => object | null;
/** This is several times faster than `Reflect.ownKeys`. */
const namesOf = (value: object): PropertyKey[] => [
  ...Object.getOwnPropertyNames(value),
  ...Object.getOwnPropertySymbols(value),
];
const withPrototypeOf = (original: object, copy: object): object =>
  Object.setPrototypeOf(copy, prototypeOf(original)) as object;

const clone = {
  same: (value: object) => value,
  array: (array: unknown[]) => array.slice(),
  // `slice` would call the constructor of a subclass.
  elements: (array: unknown[]) => ([] as unknown[]).concat(array),
  subclassedArray: (array: unknown[]): object => withPrototypeOf(array, clone.elements(array)),
  object: (object: object) => ({ ...object }),
  instance: (instance: object) => withPrototypeOf(instance, { ...instance }),
  emptyInstance: (instance: object) => Object.create(prototypeOf(instance)) as object,
  date: (date: Date) => new Date(date.getTime()),
  regExp: (pattern: RegExp) => new RegExp(pattern),
  url: (url: URL) => new URL(url.href),
  map: () => new Map(),
  set: () => new Set(),
  bytes: (bytes: ArrayBuffer | NodeJS.TypedArray) => (Buffer.isBuffer(bytes) ? ownBytes(bytes) : bytes.slice(0)),
};

function fillMap(map: Map<unknown, unknown>, entries: readonly [unknown, unknown][]): void {
  for (const [key, item] of entries) map.set(key, item);
}

function fillSet(set: Set<unknown>, items: readonly unknown[]): void {
  for (const item of items) set.add(item);
}

/** Copies the value and all that it holds. */
function complete(value: unknown, walk: Walk): unknown {
  const { objects, pending } = walk;
  const at = copied(value, walk);
  for (const [holder, name, place] of pending) {
    walk.place = place;
    const copy = objects[holder] as Properties;
    const held = copied(copy[name], walk);
    if (held === undefined) continue;
    copy[name] = objects[held];
    walk.links.push(holder, name, held);
  }
  for (const [target, contents, fill] of walk.fills) fill(objects[target] as never, objects[contents] as never);
  for (const check of walk.checks) check();
  return at === undefined ? value : objects[at];
}

function newWalk(isCopyable: Walk['isCopyable']): Walk {
  const lists = { objects: [], clones: [], links: [], fills: [], pending: [], checks: [] };
  return { ...lists, known: new Map(), constants: new Map(), isCopyable, place: {}, bytes: 0 };
}

/** The trials share what they have visited, because each row of a result may lead to all others. */
function trialCopier(): Walk['isCopyable'] {
  let earlier: Walk | undefined;
  const verdicts = new Map<object, boolean>();
  return (value, place) =>
    verdicts.getOrInsertComputed(value, () => {
      const trial = (earlier = { ...(earlier ?? newWalk(() => false)), fills: [], pending: [], checks: [], place });
      try {
        complete(value, trial);
      } catch {
        // Any error counts, because the getters of a driver's state may throw.
        earlier = undefined;
      }
      return earlier !== undefined;
    });
}

function bytesOf(value: unknown): number {
  return typeof value === 'string' ? slotBytes + 2 * value.length : slotBytes;
}

function isConstant(value: object, walk: Walk): boolean {
  if (!Object.isFrozen(value)) return false;
  if (!walk.constants.has(value))
    for (const held of findConstants(value, walk.constants))
      walk.bytes += bytesOf(held) + (typeof held === 'object' ? objectBytes : 0);
  return walk.constants.get(value) === true;
}

/** Starts to copy a value. Returns the offset of its copy, or undefined if it needs none. */
function copied(value: unknown, walk: Walk): number | undefined {
  const { within, rejectsObjectIds } = walk.place;
  walk.bytes += bytesOf(value);
  if (typeof value === 'function' && within !== undefined && !walk.known.has(value))
    throw new UncopyableError(`${within} holds a function`);
  if (typeof value !== 'object' || value === null || isConstant(value, walk)) return undefined;
  const prototype = prototypeOf(value);
  const before = walk.known.get(value);
  // A document's `ObjectId` must be rejected even if it has already been copied outside the document.
  if (before !== undefined && !(rejectsObjectIds && isObjectIdPrototype(Object(prototype)))) return before;
  const at = walk.objects.length;
  if (Array.isArray(value)) copyArray(value, prototype, walk);
  else if (prototype === null || isRoot(prototype)) copyPlainObject(value, prototype, walk);
  else if (copyNative(value, prototype, walk) === undefined) copyInstance(value, prototype, walk);
  else addPropertiesOfNative(at, value, walk);
  if (Object.hasOwn(value, 'toJSON'))
    walk.checks.push(() => {
      if (!Object.hasOwn(walk.objects[at] as object, 'toJSON'))
        throw new UncopyableError(`${within ?? 'an object'} has a toJSON function that a copy would lack`);
    });
  return at;
}

/** Adds a shallow copy of the value, and returns its offset. */
function add<T>(value: T, how: Clone<T>, walk: Walk, copy = how(value)): number {
  walk.bytes += objectBytes;
  walk.known.set(value, walk.objects.length);
  walk.clones.push(how);
  return walk.objects.push(copy) - 1;
}

/** Lets `complete` replace a property of a shallow copy with a deep copy. */
function link(holder: number, name: PropertyKey, walk: Walk): void {
  const held = (walk.objects[holder] as Properties)[name];
  if (typeof name === 'string') walk.bytes += name.length;
  if (typeof held === 'object' || typeof held === 'function') walk.pending.push([holder, name, walk.place]);
  else walk.bytes += bytesOf(held);
}

function addContents(target: number, contents: object, fill: Fill, walk: Walk): number {
  walk.fills.push([target, copied(contents, walk) as number, fill]);
  return target;
}

/** A result set can have a class, and properties such as a total count, besides its rows. */
function copyArray(value: unknown[], prototype: object | null, walk: Walk): void {
  const ownNames = namesOf(value);
  const names = ownNames.slice(ownNames.lastIndexOf('length') + 1);
  const isSubclass = prototype !== null && !isBuiltInBase(prototype);
  const losesClass = isSubclass && hasPrivateState(prototype);
  if (losesClass && 'toJSON' in value)
    throw new UncopyableError(`an instance of ${value.constructor.name} has private state`);
  // The copy is then a plain array with the values of the class's getters. Postgres.js returns such a class.
  if (losesClass) names.push(...Object.getOwnPropertyNames(prototype).filter((name) => !(name in Array.prototype)));
  const at =
    isSubclass && !losesClass
      ? add(value, clone.subclassedArray, walk)
      : add(value, names.length > 0 ? clone.elements : clone.array, walk, clone.elements(value));
  for (let index = 0; index < value.length; index++) link(at, index, walk);
  if (names.length > 0) addProperties(at, value, names, walk);
}

/** The copy has the values of the object's getters. */
function copyPlainObject(value: object, prototype: object | null, walk: Walk): void {
  // The first copy has a spread of its own, because V8 is faster where a spread sees few shapes.
  const at =
    prototype === Object.prototype ? add(value, clone.object, walk, { ...value }) : add(value, clone.instance, walk);
  for (const name of namesOf(value))
    if (Object.hasOwn(walk.objects[at] as object, name)) link(at, name, walk);
    else if (typeof name === 'symbol' || !Object.getOwnPropertyDescriptor(value, name)?.get)
      addProperties(at, value, [name], walk);
}

function addProperties(target: number, value: object, names: readonly PropertyKey[], walk: Walk): void {
  const descriptors = names.flatMap((name) => {
    const enumerable = Object.prototype.propertyIsEnumerable.call(value, name);
    const property: unknown = Reflect.get(value, name);
    // Drivers hide their connections in such properties, and a function may be bound to the original.
    const isHidden = !enumerable && typeof name === 'string' && Object(property) === property;
    if (isHidden && (typeof property === 'function' || !walk.isCopyable(property as object, walk.place))) return [];
    return [[name, { value: property, enumerable, configurable: true, writable: true }] as const];
  });
  addContents(target, Object.fromEntries(descriptors), Object.defineProperties, walk);
}

function addPropertiesOfNative(target: number, value: object, walk: Walk): void {
  const copy = walk.objects[target] as object;
  // Listing the names of a buffer would list every index.
  if (types.isTypedArray(value) && isDeepStrictEqual(value, copy)) return;
  const names = namesOf(value).filter((name) => !Object.hasOwn(copy, name));
  if (names.length === 0) return;
  walk.place = { ...walk.place, within: walk.place.within ?? `an instance of ${value.constructor.name}` };
  addProperties(target, value, names, walk);
}

/**
 * Copies an instance of a built-in class, or returns undefined. Subclasses of built-in classes are left to
 * `copyInstance`. Classes are identified by name, because they may come from another realm.
 */
function copyNative(value: object, prototype: object, walk: Walk): number | undefined {
  const name = (prototype as { readonly constructor?: { readonly name: string } }).constructor?.name;
  if (name === 'Date' && types.isDate(value)) return add(value, clone.date, walk);
  if (name === 'RegExp' && types.isRegExp(value)) return add(value, clone.regExp, walk);
  if (name === 'URL' && value instanceof URL) return add(value, clone.url, walk);
  if (name === 'Map' && types.isMap(value)) return addContents(add(value, clone.map, walk), [...value], fillMap, walk);
  if (name === 'Set' && types.isSet(value)) return addContents(add(value, clone.set, walk), [...value], fillSet, walk);
  if (types.isArrayBuffer(value) || types.isTypedArray(value)) {
    walk.bytes += value.byteLength;
    return add(value, clone.bytes, walk);
  }
  // Temporal objects are immutable, so they need no copy.
  const tag = (value as { readonly [Symbol.toStringTag]?: unknown })[Symbol.toStringTag];
  return typeof tag === 'string' && tag.startsWith('Temporal.') ? add(value, clone.same, walk) : undefined;
}

function copyInstance(value: object, prototype: object, walk: Walk): void {
  const { within: outer, rejectsObjectIds = false } = walk.place;
  const within = outer ?? `an instance of ${(prototype as { constructor?: { name?: string } }).constructor?.name}`;
  if (value instanceof EventEmitter) throw new UncopyableError(`${within} is or holds an event emitter`);
  const seemsPrivate = hasHiddenState(value);
  if (seemsPrivate && (rejectsObjectIds || !isObjectIdPrototype(prototype)))
    throw new UncopyableError(`${within} has private state`);
  walk.place = { within, rejectsObjectIds: rejectsObjectIds || isMongooseDocument(value) };
  const names = namesOf(value);
  let isOrdinary = true;
  for (const name of names) {
    const property = Object.getOwnPropertyDescriptor(value, name) as PropertyDescriptor;
    if (!('value' in property)) throw new UncopyableError(`${within} has the accessor ${String(name)}`);
    // This function is bound to nothing: decimal.js, which Prisma uses, stores its class in each instance.
    if (name === 'constructor' && typeof property.value === 'function') walk.known.set(property.value, 0);
    isOrdinary &&= property.enumerable === true && property.writable === true && property.configurable === true;
  }
  const at = add(value, isOrdinary ? clone.instance : clone.emptyInstance, walk);
  if (isOrdinary) for (const name of names) link(at, name, walk);
  else addContents(at, Object.getOwnPropertyDescriptors(value), Object.defineProperties, walk);
  if (seemsPrivate)
    walk.checks.push(() => {
      if (!hasSameObjectId(value, walk.objects[at] as object)) throw new UncopyableError(`${within} has private state`);
    });
}

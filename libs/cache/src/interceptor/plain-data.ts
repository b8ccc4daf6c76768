import { hash } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { types } from 'node:util';

import { inspectProvider } from '../integrations/inspect-provider.js';
import { isSymbolOfCls } from '../integrations/nestjs-cls.js';
import { isBuiltIn, isTokenClaim, numberOf, textOf, type Omission } from './argument-digest.js';
import { isObject, isPlainData, isSet, membersOf, valueOf } from './own-entries.js';

/** Maps the name of each value, such as `ClsService.user.role`, to a text that differs for different values. */
export type PlainData = ReadonlyMap<string, string>;

/** A deeper or wider object is one value, whose parts have no names. */
const depthMax = 4;
const partsMax = 100;
const identifier = /^[A-Za-z_$][\w$]*$/;

const skippedClasses = new WeakSet<object>();

const isHidden: Omission = (name, { value, enumerable }, isOfInstance) =>
  isTokenClaim(name, value) || (isOfInstance && (typeof name !== 'string' || name.startsWith('_') || !enumerable));

/** Returns the data of an async store. That of a class's instance, which tracers and ORMs use, is not inspected. */
export function dataOfStore(name: string, store: unknown): PlainData {
  return isSkipped(store) ? new Map() : dataOf(isObject(store) ? name : `${name}.value`, store);
}

/** Every hit asks this about the stores of tracers and of the cache itself, so their classes are remembered. */
export function isSkipped(store: unknown): boolean {
  if (!isObject(store)) return store === undefined;
  const type = inspectProvider(() => Object.getPrototypeOf(store) as object | null, null);
  if (type !== null && skippedClasses.has(type)) return true;
  if (isPlainData(store) || isBare(store)) return false;
  if (type !== null && !types.isProxy(store) && !Object.hasOwn(store, 'constructor') && !Array.isArray(type))
    skippedClasses.add(type);
  return true;
}

/**
 * Returns the data in a value, and skips what has no digest. An object is taken apart, so that one function or service
 * in it does not hide the rest. An instance inside another is not, because it may lead to the whole application.
 */
export function dataOf(root: string, data: unknown): PlainData {
  const found = new Map<string, string>();
  const add = (name: string, value: unknown, depth: number, isInInstance: boolean): void => {
    const isInstance = isObject(value) && !isPlainData(value) && !isBare(value);
    // Fastify's request and reply wrap an emitter.
    if (isInstance && [value, valueOf(value, 'raw')].some((each) => each instanceof EventEmitter)) return;
    const isWhole = !isObject(value) || depth === depthMax || (isInstance && (isInInstance || isBuiltIn(value)));
    const parts = isWhole ? undefined : partsOf(value, isInstance);
    const isSplit = parts !== undefined && (depth === 0 || parts.length <= partsMax);
    const text = isSplit
      ? kindOf(value, isInstance)
      : typeof value === 'symbol'
        ? String(value)
        : textOf([value], isHidden);
    // Two keys can have the same name.
    if (text !== undefined) found.set(name, (found.get(name) ?? '') + text);
    for (const [key, part] of isSplit ? parts : [])
      if (part !== undefined && !isSymbolOfCls(key) && !isTokenClaim(key, part))
        inspectProvider(
          () => add(`${name}.${nameOf(key, value, depth)}`, part, depth + 1, isInInstance || isInstance),
          undefined,
        );
  };
  if (data !== undefined) inspectProvider(() => add(root, data, 0, false), undefined);
  return found;
}

function partsOf(holder: object, isInstance: boolean): readonly (readonly [key: unknown, value: unknown])[] {
  // A context may inherit its entries from that of its caller.
  const parent = Object.getPrototypeOf(holder) as object | null;
  const parts =
    isInstance || parent === null || Object.hasOwn(parent, 'constructor') ? [] : [...partsOf(parent, false)];
  if (holder instanceof Map) for (const entry of holder) parts.push(entry);
  if (isSet(holder)) parts.push(['members', textOf(membersOf(holder), isHidden)]);
  for (const key of Reflect.ownKeys(holder)) {
    const property = Object.getOwnPropertyDescriptor(holder, key) ?? {};
    if (!isHidden(key, property, isInstance) && (key !== 'length' || !Array.isArray(holder)))
      parts.push([key, property.value]);
  }
  return parts;
}

function kindOf(value: unknown, isInstance: boolean): string {
  const type = valueOf(value, 'constructor');
  return String(isInstance && typeof type === 'function' ? numberOf(type) : valueOf(type, 'name'));
}

/** Names appear in the log, so a key that is probably data, such as an address in a nested map, is hashed. */
function nameOf(key: unknown, holder: unknown, depth: number): string {
  if (typeof key === 'function') return key.name;
  const isName =
    typeof key === 'string' &&
    (depth < 2 || Array.isArray(holder) || (!(holder instanceof Map) && identifier.test(key)));
  if (isName || typeof key === 'symbol') return String(key);
  return `#${hash('sha256', textOf([key]) ?? '', 'base64url').slice(0, 22)}`;
}

/** Whether the object has no class at all, like a parsed query. */
function isBare(value: object): boolean {
  return inspectProvider(() => valueOf(value, 'constructor') === undefined, false);
}

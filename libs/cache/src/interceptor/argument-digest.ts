import { hash } from 'node:crypto';
import { types } from 'node:util';

import { isObjectIdPrototype } from '../integrations/mongoose.js';
import { hasMethods, hasPrivateState } from '../serving/response/hidden-state.js';

/** The most values that the arguments of one call may have. A cycle exceeds this too. */
export const argumentValuesMax = 2_000;
/** Finding the properties of a buffer lists all its indexes. */
const bufferBytesMax = 65_536;
const unhashedLengthMax = 100;

interface Contents {
  readonly values: unknown[];
  readonly names: string[];
}

/** Selects the properties that a digest leaves out. */
export type Omission = (name: string | symbol, property: PropertyDescriptor, isOfInstance: boolean) => boolean;

/** Classes are numbered, because two of them can have the same name. */
const classNumbers = new WeakMap<object, number>();
let classCount = 0;

/**
 * Returns a digest that differs for any two values that a method could tell apart by their contents, types or classes.
 * It is undefined if a value has a function, a symbol or private state, or if there are too many values.
 */
export function digestOfArguments(values: readonly unknown[]): string | undefined {
  const text = values.length === 0 ? '' : textOf(values);
  return text && digestOf(text);
}

/** A short text stands for itself, which saves a hit the hash. The part of a key that contains it is never listed. */
export function digestOf(text: string): string {
  if (text.length <= unhashedLengthMax && !text.includes('\n')) return `${text.length}:${text}`;
  return hash('sha256', text, 'base64url').slice(0, 22);
}

/** Whether this is one of the claims in which a renewed token differs from the previous one. */
export function isTokenClaim(name: unknown, value: unknown): boolean {
  return name === 'jti' || ((name === 'iat' || name === 'exp' || name === 'nbf') && typeof value === 'number');
}

/** Returns the text from which the digest of the values is computed. */
export function textOf(values: readonly unknown[], omits?: Omission): string | undefined {
  let text = String(values.length);
  // Each object appends its contents to this list, and their number to the text.
  const all = [...values];
  for (const value of all) {
    if (typeof value === 'function' || typeof value === 'symbol') return undefined;
    if (typeof value === 'string') text += JSON.stringify(value);
    else if (value === undefined) text += ';';
    else if (typeof value !== 'object' || value === null)
      text += `,${typeof value} ${Object.is(value, -0) ? '-0' : String(value)}`;
    else {
      if (types.isProxy(value)) return undefined;
      const prototype = Object.getPrototypeOf(value) as object | null;
      const contents = contentsOf(value, prototype, omits);
      if (contents === undefined || all.length + contents.values.length > argumentValuesMax) return undefined;
      all.push(...contents.values);
      text += JSON.stringify([prototype && numberOf(prototype), contents.values.length, contents.names]);
    }
  }
  return text;
}

/** Whether the instance keeps its data outside its properties, in a way that a digest includes. */
export function isBuiltIn(value: object): boolean {
  return builtInContentsOf(value, Object.getPrototypeOf(value) as object) !== undefined;
}

function contentsOf(value: object, prototype: object | null, omits: Omission | undefined): Contents | undefined {
  const builtIn = isClass(prototype) ? builtInContentsOf(value, prototype) : undefined;
  const isInstance = isClass(prototype) && builtIn === undefined;
  const isList = builtIn !== undefined && (Array.isArray(value) || types.isUint8Array(value));
  if (builtIn !== undefined && builtIn.length > argumentValuesMax) return undefined;
  const keys = Reflect.ownKeys(value);
  // Methods that have no visible state to work on keep it elsewhere, such as in a WeakMap.
  if (isInstance && (hasPrivateState(prototype) || (keys.length === 0 && hasMethods(prototype)))) return undefined;
  const contents: Contents = { names: [], values: [...(builtIn ?? [])] };
  // The indexes of a list come first, and an array's `length` follows them.
  for (const name of isList ? keys.slice(keys.indexOf('length') + 1 || (value as Uint8Array).length) : keys) {
    const property = Object.getOwnPropertyDescriptor(value, name) as PropertyDescriptor;
    if (omits?.(name, property, isInstance) === true) continue;
    if (!('value' in property)) return undefined;
    // decimal.js stores its class in each instance.
    if (name === 'constructor' && typeof property.value === 'function') continue;
    contents.names.push(String(name));
    contents.values.push(property.value);
  }
  return contents;
}

/** A realm's `Object.prototype` has no prototype, and neither has that of a parsed query. */
function isClass(prototype: object | null): prototype is object {
  return prototype !== null && Object.getPrototypeOf(prototype) !== null;
}

/** Returns what an instance of a well-known class contains. A subclass may contain more, so it is not recognized. */
function builtInContentsOf(value: object, prototype: object): readonly unknown[] | undefined {
  if (isObjectIdPrototype(prototype)) return [String(value)];
  const tag = String(Reflect.get(prototype, Symbol.toStringTag));
  if (tag.startsWith('Temporal.')) return [String(value)];
  switch (prototype.constructor?.name) {
    case 'Array':
      return Array.isArray(value) ? (value as readonly unknown[]) : undefined;
    case 'Date':
      return types.isDate(value) ? [value.getTime()] : undefined;
    case 'Map':
    case 'Set':
      return types.isMap(value) || types.isSet(value) ? [...value] : undefined;
    case 'RegExp':
    case 'URL':
    case 'URLSearchParams':
      return [String(value)];
    case 'Buffer':
    case 'Uint8Array':
      return types.isUint8Array(value) && value.length <= bufferBytesMax ? [hash('sha256', value)] : undefined;
    default:
      return undefined;
  }
}

export function numberOf(prototype: object): number {
  let number = classNumbers.get(prototype);
  if (number === undefined) classNumbers.set(prototype, (number = ++classCount));
  return number;
}

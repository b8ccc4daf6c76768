import { hash } from 'node:crypto';
import { types } from 'node:util';

import { isObjectIdPrototype } from '../integrations/mongoose.js';
import { hasPrivateState } from '../serving/response/hidden-state.js';

/** The most values that the arguments of one call may have. A cycle exceeds this too. */
export const argumentValuesMax = 2_000;

interface Contents {
  readonly values: readonly unknown[];
  readonly names?: readonly string[];
}

/** Classes are numbered, because two of them can have the same name. */
const classNumbers = new WeakMap<object, number>();
let classCount = 0;

/**
 * Returns a digest that differs for any two values that a method could tell apart by their contents, types or classes.
 * It is undefined if a value has a function, a symbol or private state, or if there are too many values.
 */
export function digestOfArguments(values: readonly unknown[]): string | undefined {
  if (values.length === 0) return '';
  let text = String(values.length);
  // Each object appends its contents to this list, and their number to the text.
  const all = [...values];
  for (const value of all) {
    if (typeof value === 'function' || typeof value === 'symbol') return undefined;
    if (typeof value === 'string') text += JSON.stringify(value);
    else if (typeof value !== 'object' || value === null)
      text += `,${typeof value} ${Object.is(value, -0) ? '-0' : String(value)}`;
    else {
      if (types.isProxy(value)) return undefined;
      const prototype = Object.getPrototypeOf(value) as object | null;
      const contents = contentsOf(value, prototype);
      if (contents === undefined || all.length + contents.values.length > argumentValuesMax) return undefined;
      all.push(...contents.values);
      text += JSON.stringify([prototype && numberOf(prototype), contents.values.length, contents.names]);
    }
  }
  return hash('sha256', text, 'base64url').slice(0, 22);
}

function contentsOf(value: object, prototype: object | null): Contents | undefined {
  // A realm's `Object.prototype` has no prototype, and neither has that of a parsed query.
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    const values = builtInContentsOf(value, prototype);
    if (values !== undefined) return { values };
    if (hasPrivateState(prototype)) return undefined;
  }
  const contents = { names: [] as string[], values: [] as unknown[] };
  for (const name of Reflect.ownKeys(value)) {
    const property = Object.getOwnPropertyDescriptor(value, name) as PropertyDescriptor;
    if (!('value' in property)) return undefined;
    // decimal.js stores its class in each instance.
    if (name === 'constructor' && typeof property.value === 'function') continue;
    contents.names.push(String(name));
    contents.values.push(property.value);
  }
  return contents;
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
      return types.isUint8Array(value) ? [hash('sha256', value)] : undefined;
    default:
      return undefined;
  }
}

function numberOf(prototype: object): number {
  let number = classNumbers.get(prototype);
  if (number === undefined) classNumbers.set(prototype, (number = ++classCount));
  return number;
}

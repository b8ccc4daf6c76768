import { toCents } from '../money/price.js';
import { parseProductName, productNameRule } from './product-name.js';
import { unreachable } from '../unreachable.js';

import type { PropertyRule } from './property-spec.js';

const hexDigits = /^[0-9a-f]*$/;

/**
 * Matches characters that free text must not contain: control characters, which terminals interpret, and lone
 * surrogates, which UTF-8 cannot encode. Tabs and line breaks are allowed.
 */
const notText = /(?![\t\n\r])[\p{Cc}\p{Cs}]/u;

/** Whether a JSON value satisfies a rule that involves no nested message. */
export function obeysScalarRule(rule: Exclude<PropertyRule, { kind: 'message' | 'list' }>, value: unknown): boolean {
  switch (rule.kind) {
    case 'integer':
      // `-0` is rejected, because it prints as `0` but is distinct from 0 in some comparisons.
      return (
        Number.isSafeInteger(value) &&
        (value as number) >= rule.min &&
        (value as number) <= rule.max &&
        !Object.is(value, -0)
      );
    case 'price':
      return typeof value === 'number' && !Object.is(value, -0) && toCents(value) !== undefined;
    case 'product-name':
      return parseProductName(value) !== undefined;
    case 'text':
      return typeof value === 'string' && value.length >= rule.lengthMin && value.length <= rule.lengthMax;
    case 'free-text':
      return (
        typeof value === 'string' &&
        value.length <= 2 * rule.lengthMax &&
        [...value].length <= rule.lengthMax &&
        !notText.test(value)
      );
    case 'hex':
      return typeof value === 'string' && value.length === rule.digits && hexDigits.test(value);
    case 'one-of':
      return typeof value === 'string' && rule.values.includes(value);
    case 'flag':
      return typeof value === 'boolean';
    default:
      return unreachable(rule);
  }
}

/** Describes a validation rule for an error message, such as "must be a whole number from 1". */
export function describeRule(rule: PropertyRule): string {
  switch (rule.kind) {
    case 'integer':
      return rule.max === Number.MAX_SAFE_INTEGER
        ? `must be a whole number from ${rule.min}`
        : `must be a whole number from ${rule.min} to ${rule.max}`;
    case 'price':
      return 'must be an amount with at most two decimals';
    case 'product-name':
      return `must be ${productNameRule}`;
    case 'text':
      return `must be a string of ${rule.lengthMin} to ${rule.lengthMax} characters`;
    case 'free-text':
      return `must be a string of at most ${rule.lengthMax} characters, with no control characters except tabs and line breaks`;
    case 'hex':
      return `must be ${rule.digits} lower-case hexadecimal digits`;
    case 'one-of':
      return `must be one of ${rule.values.join(', ')}`;
    case 'flag':
      return 'must be true or false';
    case 'message':
      return 'must be an object';
    case 'list':
      return `must be a list of at most ${rule.countMax} objects`;
    default:
      return unreachable(rule);
  }
}

import 'reflect-metadata';

import { applyDecorators } from '@nestjs/common';
import { Transform, Type } from 'class-transformer';
import { ArrayMaxSize, IsArray, IsObject, ValidateBy, ValidateIf, ValidateNested } from 'class-validator';

import { parseProductName } from './product-name.js';
import { describeRule, obeysScalarRule } from './property-rules.js';
import {
  addPropertySpec,
  type MessageClass,
  type PropertyDocs,
  type PropertyRule,
  ruleContext,
} from './property-spec.js';

/**
 * Declares an integer from `min` (default 0) to `max` (default 2^53 − 1). `1.0` and `1e0` count as 1. `-0`, `"1"` and
 * `true` are rejected.
 */
export const IntegerProperty = (docs: PropertyDocs & { min?: number; max?: number } = {}): PropertyDecorator =>
  property({ kind: 'integer', min: docs.min ?? 0, max: docs.max ?? Number.MAX_SAFE_INTEGER }, docs);

/** Declares an amount of money, as a number with at most two decimals. */
export const PriceProperty = (docs: PropertyDocs = {}): PropertyDecorator => property({ kind: 'price' }, docs);

/** Declares a product name, which parsing normalizes to NFC. */
export const ProductNameProperty = (docs: PropertyDocs = {}): PropertyDecorator =>
  property({ kind: 'product-name' }, { description: 'case-sensitive, compared after NFC', example: 'tux', ...docs });

/** Declares a string of `lengthMin` (default 1) to `lengthMax` UTF-16 code units. */
export const TextProperty = (docs: PropertyDocs & { lengthMin?: number; lengthMax: number }): PropertyDecorator =>
  property({ kind: 'text', lengthMin: docs.lengthMin ?? 1, lengthMax: docs.lengthMax }, docs);

/**
 * Declares text that a user entered: up to `lengthMax` code points, with no control characters except tabs and line
 * breaks.
 */
export const FreeTextProperty = (docs: PropertyDocs & { lengthMax: number }): PropertyDecorator =>
  property({ kind: 'free-text', lengthMax: docs.lengthMax }, docs);

/** Declares a string of exactly `digits` lower-case hexadecimal digits. */
export const HexProperty = (docs: PropertyDocs & { digits: number }): PropertyDecorator =>
  property({ kind: 'hex', digits: docs.digits }, docs);

export const OneOfProperty = (values: readonly string[], docs: PropertyDocs = {}): PropertyDecorator =>
  property({ kind: 'one-of', values }, docs);

export const FlagProperty = (docs: PropertyDocs = {}): PropertyDecorator => property({ kind: 'flag' }, docs);

/** Declares a nested message of the class `of`. */
export const MessageProperty = (of: MessageClass, docs: PropertyDocs = {}): PropertyDecorator =>
  property({ kind: 'message', of }, docs);

/** Declares an array of at most `countMax` nested messages of the class `of`. */
export const ListProperty = (of: MessageClass, docs: PropertyDocs & { countMax: number }): PropertyDecorator =>
  property({ kind: 'list', of, countMax: docs.countMax }, docs);

const context = ruleContext;

function property(rule: PropertyRule, docs: PropertyDocs): PropertyDecorator {
  return applyDecorators(
    (target: object, key: string | symbol) => {
      addPropertySpec(target.constructor as MessageClass, { name: String(key), rule, docs });
    },
    ...(docs.nullable === true ? [ValidateIf((_message: object, value: unknown) => value !== null, { context })] : []),
    ...(docs.optional === true
      ? [ValidateIf((_message: object, value: unknown) => value !== undefined, { context })]
      : []),
    ...(rule.kind === 'product-name' ? [Transform(({ value }) => parseProductName(value) ?? (value as unknown))] : []),
    ...validators(rule),
  ) as PropertyDecorator;
}

function validators(rule: PropertyRule): PropertyDecorator[] {
  const message = describeRule(rule);
  switch (rule.kind) {
    case 'message':
      return [IsObject({ message, context }), ValidateNested({ message, context }), Type(() => rule.of)];
    case 'list':
      return [
        IsArray({ message, context }),
        ArrayMaxSize(rule.countMax, { message, context }),
        ValidateNested({ each: true, message: 'must be an object', context }),
        Type(() => rule.of),
      ];
    default:
      return [
        ValidateBy(
          { name: rule.kind, validator: { validate: (value: unknown) => obeysScalarRule(rule, value) } },
          { message, context },
        ),
      ];
  }
}

import { getMetadataStorage } from 'class-validator';

import { parseProductName } from './product-name.js';

import { obeysScalarRule } from './property-rules.js';
import { type MessageClass, type PropertySpec, propertySpecsOf, ruleContext } from './property-spec.js';

/** What a parser does with a property that the message class does not declare, at any depth. */
export type UnknownProperties = 'reject' | 'ignore';

interface MessageShape {
  readonly type: MessageClass;
  readonly byName: ReadonlyMap<string, PropertySpec>;
  readonly requiredCount: number;
  /** Whether `buildMessage` can skip class-validator, because the class uses only this library's decorators. */
  readonly isCompilable: boolean;
}

const shapes = new WeakMap<MessageClass, MessageShape>();

/**
 * Builds a message from a JSON value in one pass, without class-validator. This is the fast path for valid messages.
 *
 * It returns `undefined` if the value is invalid or the class has other validation rules, and the caller then falls
 * back to class-validator. It accepts nothing that class-validator would reject, which a differential test checks.
 */
export function buildMessage<T extends object>(
  type: MessageClass<T>,
  value: unknown,
  unknownProperties: UnknownProperties = 'reject',
): T | undefined {
  return build(shapeOf(type), value, unknownProperties) as T | undefined;
}

/** Whether a value is a plain object, as `JSON.parse` returns for `{…}`. */
export function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

function shapeOf(type: MessageClass): MessageShape {
  let shape = shapes.get(type);
  if (shape === undefined) {
    const specs = propertySpecsOf(type);
    const rules = getMetadataStorage().getTargetValidationMetadatas(type, '', true, false);
    shape = {
      type,
      byName: new Map(specs.map((spec) => [spec.name, spec])),
      requiredCount: specs.filter(({ docs }) => docs.optional !== true).length,
      isCompilable: specs.length > 0 && rules.every(({ context }) => context === ruleContext),
    };
    shapes.set(type, shape);
  }
  return shape;
}

function build(shape: MessageShape, value: unknown, unknownProperties: UnknownProperties): object | undefined {
  if (!shape.isCompilable || !isPlainObject(value)) return undefined;
  const message = new shape.type() as Record<string, unknown>;
  let requiredFound = 0;
  for (const name of Object.keys(value)) {
    const spec = shape.byName.get(name);
    if (spec === undefined) {
      if (unknownProperties === 'reject') return undefined;
      continue;
    }
    const built = buildProperty(spec, value[name], unknownProperties);
    if (built === undefined) return undefined;
    message[name] = built;
    if (spec.docs.optional !== true) requiredFound += 1;
  }
  return requiredFound === shape.requiredCount ? message : undefined;
}

// Returns `undefined` for an invalid value. This is unambiguous, because no rule accepts `undefined`.
function buildProperty(spec: PropertySpec, value: unknown, unknownProperties: UnknownProperties): unknown {
  const { rule } = spec;
  if (value === null) return spec.docs.nullable === true ? null : undefined;
  switch (rule.kind) {
    case 'product-name':
      return parseProductName(value);
    case 'message':
      return build(shapeOf(rule.of), value, unknownProperties);
    case 'list': {
      if (!Array.isArray(value) || value.length > rule.countMax) return undefined;
      const shape = shapeOf(rule.of);
      const messages: object[] = [];
      for (const item of value) {
        const message = build(shape, item, unknownProperties);
        if (message === undefined) return undefined;
        messages.push(message);
      }
      return messages;
    }
    default:
      return obeysScalarRule(rule, value) ? value : undefined;
  }
}

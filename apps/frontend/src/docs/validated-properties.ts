import type { INestApplication, Type } from '@nestjs/common';
import type { OpenAPIObject } from '@nestjs/swagger';
import { getMetadataStorage, type MetadataStorage, ValidationTypes } from 'class-validator';
import { parameterTypes } from './parameter-types.js';

/** What one class-validator decorator, such as `@Min(1)`, has recorded about a property. */
type Rule = ReturnType<MetadataStorage['getTargetValidationMetadatas']>[number];

interface ObjectSchema {
  properties?: Record<string, object>;
  required?: string[];
  additionalProperties?: unknown;
}

/** The schema keywords for class-validator's common rules. The schema leaves out other rules, so it allows more. */
const keywords: Readonly<Record<string, (...constraints: unknown[]) => object>> = {
  isString: () => ({ type: 'string' }),
  isInt: () => ({ type: 'integer' }),
  isNumber: () => ({ type: 'number' }),
  isBoolean: () => ({ type: 'boolean' }),
  isArray: () => ({ type: 'array', items: {} }),
  isEmail: () => ({ type: 'string', format: 'email' }),
  isIn: (values) => ({ enum: values }),
  isEnum: (_type, values) => ({ enum: values }),
  min: (minimum) => ({ minimum }),
  max: (maximum) => ({ maximum }),
  minLength: (minLength) => ({ type: 'string', minLength }),
  maxLength: (maxLength) => ({ type: 'string', maxLength }),
  isLength: (minLength, maxLength) => ({ type: 'string', minLength, maxLength }),
};

/**
 * Makes the schemas of request bodies match the global pipe. Swagger ignores class-validator's decorators, so it would
 * omit a property such as `@IsInt() @Min(1) stars`. This function adds it as `{ type: 'integer', minimum: 1 }`, and
 * forbids undeclared properties.
 *
 * The pipe does not check a class without rules, so its schema stays open. Responses stay open too, because a later
 * release may add fields to them.
 */
export function describeValidatedProperties({ components }: OpenAPIObject, application: INestApplication): void {
  for (const dto of parameterTypes(application)) {
    const schema = components?.schemas?.[dto.name] as ObjectSchema | undefined;
    const rules = rulesOf(dto);
    if (schema === undefined || rules.length === 0) continue;
    addMissingProperties(schema, dto, rules);
    schema.additionalProperties = false;
  }
}

/** Returns the rules of all properties of a class, including inherited ones. */
function rulesOf(dto: Type): Rule[] {
  return getMetadataStorage().getTargetValidationMetadatas(dto, '', true, false);
}

function addMissingProperties(schema: ObjectSchema, dto: Type, rules: readonly Rule[]): void {
  const defaults = new dto() as Record<string, unknown>;
  for (const name of new Set(rules.map((rule) => rule.propertyName))) {
    if (schema.properties?.[name] !== undefined) continue;
    const propertyRules = rules.filter((rule) => rule.propertyName === name);
    const property = propertySchema(propertyRules);
    schema.properties = { ...schema.properties, [name]: property };

    // Without a known rule, it is unknown whether the pipe accepts a missing value.
    const hasKnownRule = Object.keys(property).length > 0;
    const isOptional = propertyRules.some(isCondition) || defaults[name] !== undefined;
    if (hasKnownRule && !isOptional) schema.required = [...(schema.required ?? []), name];
  }
}

function propertySchema(rules: readonly Rule[]): object {
  // Under `@ValidateIf`, the rules may not apply at all, so the schema allows any value.
  if (rules.some((rule) => isCondition(rule) && rule.name !== 'isOptional')) return {};
  // A rule with `{ each: true }` applies to the items of an array.
  const itemRules = rules.filter((rule) => rule.each);
  return itemRules.length > 0 ? { type: 'array', items: keywordsOf(itemRules) } : keywordsOf(rules);
}

/** Whether the rule is `@IsOptional()` or `@ValidateIf()`. */
function isCondition(rule: Rule): boolean {
  return rule.type === ValidationTypes.CONDITIONAL_VALIDATION;
}

function keywordsOf(rules: readonly Rule[]): object {
  const schema = {};
  for (const { name = '', constraints = [] } of rules) Object.assign(schema, keywords[name]?.(...constraints));
  return schema;
}

import type { INestApplication, Type } from '@nestjs/common';
import { MetadataScanner, ModulesContainer } from '@nestjs/core';
import type { OpenAPIObject } from '@nestjs/swagger';
import { getMetadataStorage, type MetadataStorage, ValidationTypes } from 'class-validator';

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
 * Makes the schemas of request bodies match the global pipe. They gain the properties that only class-validator's
 * decorators declare, and forbid all others. The pipe does not check a class without rules, so its schema stays open.
 * Responses stay open too, because a later release may add fields to them.
 */
export function describeValidatedProperties({ components }: OpenAPIObject, application: INestApplication): void {
  for (const type of parameterTypes(application)) {
    const schema = components?.schemas?.[type.name] as ObjectSchema | undefined;
    const rules = getMetadataStorage().getTargetValidationMetadatas(type, '', true, false);
    if (schema === undefined || rules.length === 0) continue;
    const defaults = new type() as Record<string, unknown>;
    for (const { propertyName: name } of rules) {
      if (schema.properties?.[name] !== undefined) continue;
      const own = rules.filter(({ propertyName }) => propertyName === name);
      const conditions = own.filter((rule) => rule.type === ValidationTypes.CONDITIONAL_VALIDATION);
      // Under `@ValidateIf`, the rules may not apply at all.
      const property = conditions.every((rule) => rule.name === 'isOptional') ? schemaOf(own) : {};
      schema.properties = { ...schema.properties, [name]: property };
      if (conditions.length === 0 && defaults[name] === undefined && Object.keys(property).length > 0)
        schema.required = [...(schema.required ?? []), name];
    }
    schema.additionalProperties = false;
  }
}

function schemaOf(rules: readonly Rule[]): object {
  const merged = (some: readonly Rule[]): object =>
    some.reduce((schema, { name = '', constraints = [] }) => ({ ...schema, ...keywords[name]?.(...constraints) }), {});
  const ofItems = rules.filter(({ each }) => each);
  return ofItems.length > 0 ? { type: 'array', items: merged(ofItems) } : merged(rules);
}

/** The declared types of the parameters of all controllers' methods. */
function parameterTypes(application: INestApplication): ReadonlySet<Type> {
  const scanner = new MetadataScanner();
  const types = [...application.get(ModulesContainer).values()]
    .flatMap(({ controllers }) => [...controllers.values()])
    .map(({ metatype }) => metatype?.prototype as object)
    .flatMap((prototype) =>
      scanner
        .getAllMethodNames(prototype)
        .flatMap((name): unknown => Reflect.getMetadata('design:paramtypes', prototype, name)),
    );
  return new Set(types.filter((type): type is Type => typeof type === 'function'));
}

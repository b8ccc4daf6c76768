import type { INestApplication, Type } from '@nestjs/common';
import { MetadataScanner, ModulesContainer } from '@nestjs/core';

/** Returns the classes that the controllers' methods declare as parameter types. They include every request DTO. */
export function parameterTypes(application: INestApplication): ReadonlySet<Type> {
  const modules = [...application.get(ModulesContainer).values()];
  const controllers = modules.flatMap((module) => [...module.controllers.values()]);
  const types = controllers.flatMap(({ metatype }) => parameterTypesOfMethods(metatype?.prototype as object));
  return new Set(types.filter((type): type is Type => typeof type === 'function'));
}

/** TypeScript records the parameter types of each decorated method as the metadata `design:paramtypes`. */
function parameterTypesOfMethods(prototype: object): unknown[] {
  const methods = new MetadataScanner().getAllMethodNames(prototype);
  return methods.flatMap((method): unknown => Reflect.getMetadata('design:paramtypes', prototype, method));
}

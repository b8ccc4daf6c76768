import type { CallHandler } from '@nestjs/common';
import { map, toArray } from 'rxjs';

/** The values of an observable that did not emit exactly one. An interceptor may combine them, so a hit repeats all. */
class Emissions {
  constructor(readonly values: readonly unknown[]) {}
}

/** Returns a handler that emits one result, from which `emissionsIn` recovers all values of `handler`. */
export function collectingEmissions(handler: CallHandler<unknown>): CallHandler {
  const resultOf = (values: unknown[]): unknown => (values.length === 1 ? values[0] : new Emissions(values));
  return { handle: () => handler.handle().pipe(toArray(), map(resultOf)) };
}

export function emissionsIn(result: unknown): readonly unknown[] {
  return result instanceof Emissions ? result.values : [result];
}

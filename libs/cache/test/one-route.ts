import { Controller, Get, type ExecutionContext, type NestInterceptor, type Type } from '@nestjs/common';
import { map } from 'rxjs';

interface RouteParts {
  readonly parameters?: ParameterDecorator[];
  readonly onClass?: ClassDecorator[];
  readonly type?: Type;
  readonly path?: string;
}

/** Returns a controller whose method `find` serves `GET /toys`. Decorators are listed from top to bottom. */
export function oneRoute(
  decorators: unknown[],
  method: (...parameters: never[]) => unknown,
  { parameters = [], onClass = [], type = class Toys {}, path = 'toys' }: RouteParts = {},
): Type {
  const { prototype } = type;
  const descriptor = { value: method, writable: true, configurable: true };
  Object.defineProperty(prototype, 'find', descriptor);
  parameters.forEach((decorator, position) => decorator(prototype, 'find', position));
  const decorated = Reflect.decorate([Get(path), ...decorators] as MethodDecorator[], prototype, 'find', descriptor);
  Object.defineProperty(prototype, 'find', decorated);
  return Reflect.decorate([Controller(), ...onClass], type) as Type;
}

export const requestOf = (context: ExecutionContext) => context.switchToHttp().getRequest();

/** An interceptor that calls `step` before the rest of the pipeline. */
export const before = (step: (context: ExecutionContext) => unknown): NestInterceptor => ({
  intercept: async (context, next) => (await step(context), next.handle()),
});

/** An interceptor that passes the result through `step`. */
export const after = (step: (result: never, context: ExecutionContext) => unknown): NestInterceptor => ({
  intercept: (context, next) => next.handle().pipe(map((result) => step(result as never, context))),
});

export const isHit = ({ headers }: { headers: Record<string, unknown> }) =>
  /; hit/.test(String(headers['cache-status']));

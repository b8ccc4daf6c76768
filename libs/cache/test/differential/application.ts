import type { ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

import { Controller, Get, NotFoundException, UseInterceptors, type INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';

import { absent, Cached, CacheInterceptor, CoherentCache, versioned } from '../../src/index.js';
import type { Source } from './modes.js';
import {
  bindings,
  handlers,
  installViews,
  missing,
  surroundings,
  type AnyRequest,
  type Handler,
  type Platform,
} from './variations.js';

/** A route, by the names of its variations. */
export interface Route {
  readonly path: string;
  readonly handler: string;
  readonly binding: string;
}

export interface Blueprint {
  readonly platform: Platform;
  readonly surrounding: string;
  readonly routes: readonly Route[];
}

export const keyOf = ({ path }: Route): string => `${path}/index`;

/** Starts the application. It has `@Cached` on every route if the source imports a cache. */
export async function startApplication(
  { platform, surrounding, routes }: Blueprint,
  source: Source,
): Promise<INestApplication> {
  const { providers = [], prepare } = surroundings[surrounding] ?? {};
  const controllers = routes.map((route) => controllerOf(route, source));
  const root = { module: class Shop {}, imports: source.imports, providers, controllers };
  const adapter = platform === 'Express' ? new ExpressAdapter() : new FastifyAdapter();
  const app = await NestFactory.create(root, adapter, { logger: false, abortOnError: false });
  installViews(app, platform);
  prepare?.(app);
  for (const { path, handler } of routes) {
    const vary = handlers[handler]?.middlewareVary;
    if (vary === undefined) continue;
    app.use(`/${path}`, (_: unknown, response: ServerResponse, next: () => void) => {
      response.setHeader('Vary', vary);
      next();
    });
  }
  const cache = source.imports.length > 0 ? app.get(CoherentCache) : undefined;
  if (cache !== undefined) await source.connect?.(cache);
  await app.listen(0, '127.0.0.1');
  while (cache?.stats().leaseInForce === false) await sleep(5);
  return app;
}

function controllerOf(route: Route, source: Source): new () => object {
  const isCached = source.imports.length > 0;
  const { respond, decorators = [], options, argument } = handlers[route.handler] as Handler;
  const { outer, inner } = bindings[route.binding] ?? {};
  const isBound = isCached && (source.bindsItself !== true || outer !== undefined);
  const interceptors = [outer ?? [], isBound ? CacheInterceptor : [], inner ?? []].flat();
  const all: MethodDecorator = (target, name, descriptor) => {
    for (const decorate of [...(isCached ? [Cached(options) as MethodDecorator] : []), ...decorators])
      decorate(target, name, descriptor);
  };
  const parameter: ParameterDecorator = (...where) => argument?.(...where);

  @Controller(route.path)
  @UseInterceptors(...interceptors)
  class Toys {
    @Get() @all async read(@parameter given: never, request: AnyRequest) {
      const { revision, version } = await source.read(keyOf(route));
      const result = respond(revision, given, request);
      if (result !== missing) return version === undefined ? result : versioned(result, version);
      // An inner interceptor receives `undefined` for `absent()`, which has no equivalent without the cache.
      if (isCached && inner === undefined) return absent(version);
      throw new NotFoundException();
    }
  }
  return Toys;
}

import { Injectable, type OnModuleInit } from '@nestjs/common';
import { ApplicationConfig, HttpAdapterHost } from '@nestjs/core';

import { declaredHeaders } from '../interceptor/declared-headers.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import type { Exposure } from '../serving/response/representation.js';
import { expressExposure } from './express-exposure.js';
import { fastifyExposure } from './fastify-exposure.js';
import { RouteSurvey, sentByDecorator, type CachedRoute } from './route-survey.js';

/**
 * Determines what the application can still change after the cache has returned a result. Whatever cannot be inspected,
 * such as another HTTP framework, is assumed to read the value.
 */
@Injectable()
export class ResponseExposure implements OnModuleInit {
  constructor(
    private readonly cache: CoherentCache,
    private readonly adapterHost: HttpAdapterHost,
    private readonly survey: RouteSurvey,
    private readonly application: ApplicationConfig,
  ) {}

  onModuleInit(): void {
    const inFramework = this.frameworkExposure();
    if (inFramework === undefined) return;
    const all = this.survey.cachedRoutes();
    const routes = new Map<object, Exposure>(
      all.map((route) => [route.options, declaresEtag(route) ? 'bytes' : 'nothing']),
    );
    // Controllers that inherit a handler share its `@Cached` options object, so the most exposed one decides.
    for (const route of all)
      if (!this.survey.isCacheOutermost(route) || sentByDecorator(route.handler).length > 0)
        routes.delete(route.options);
    if (routes.size === 0) return;
    const globalCount = this.application.getGlobalInterceptors().length;
    this.cache.runtime.exposureOf = (route, response) => {
      const ofRoute = routes.get(route);
      // A request-scoped controller also runs the global interceptors that were added after startup.
      if (ofRoute === undefined || this.application.getGlobalInterceptors().length !== globalCount) return 'value';
      const found = inFramework(response as never);
      if (found !== 'nothing') return found;
      return (response as { getHeader(name: string): unknown }).getHeader('etag') === undefined ? ofRoute : 'bytes';
    };
  }

  private frameworkExposure(): ((response: never) => Exposure) | undefined {
    const { httpAdapter } = this.adapterHost;
    if (!httpAdapter || overridesReply(httpAdapter)) return undefined;
    if (httpAdapter.getType() === 'express') return expressExposure();
    return httpAdapter.getType() === 'fastify' ? fastifyExposure() : undefined;
  }
}

function declaresEtag({ handler }: CachedRoute): boolean {
  return declaredHeaders(handler).some(([name]) => name === 'etag');
}

/** Whether a subclass or the instance replaces the `reply` method of Nest's adapter, which receives the value. */
function overridesReply(adapter: object): boolean {
  let definitions = 0;
  for (let each: object | null = adapter; each !== null; each = Object.getPrototypeOf(each) as object | null)
    if (Object.hasOwn(each, 'reply')) definitions += 1;
  return definitions > 1;
}

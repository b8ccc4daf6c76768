import { Injectable, type OnModuleInit } from '@nestjs/common';
import { ApplicationConfig, HttpAdapterHost } from '@nestjs/core';

import { declaredHeaders } from '../interceptor/declared-headers.js';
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
  private readonly routes = new Map<object, Exposure>();
  private inFramework: (response: never) => Exposure = () => 'value';
  private globalCount = 0;

  constructor(
    private readonly adapterHost: HttpAdapterHost,
    private readonly survey: RouteSurvey,
    private readonly application: ApplicationConfig,
  ) {}

  onModuleInit(): void {
    const inFramework = this.frameworkExposure();
    if (inFramework === undefined) return;
    const all = this.survey.cachedRoutes();
    const { routes } = this;
    for (const route of all) routes.set(route.options, declaresEtag(route) ? 'bytes' : 'nothing');
    // Controllers that inherit a handler share its `@Cached` options object, so the most exposed one decides.
    for (const route of all)
      if (!this.survey.isCacheOutermost(route) || sentByDecorator(route.handler).length > 0)
        routes.delete(route.options);
    this.inFramework = inFramework;
    this.globalCount = this.application.getGlobalInterceptors().length;
  }

  readonly exposureOf = (route: object, response: unknown): Exposure => {
    const ofRoute = this.routes.get(route);
    // A request-scoped controller also runs the global interceptors that were added after startup.
    if (ofRoute === undefined || this.application.getGlobalInterceptors().length !== this.globalCount) return 'value';
    const found = this.inFramework(response as never);
    if (found !== 'nothing') return found;
    return (response as { getHeader(name: string): unknown }).getHeader('etag') === undefined ? ofRoute : 'bytes';
  };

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

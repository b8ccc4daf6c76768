import { Injectable, type OnModuleInit } from '@nestjs/common';
import { ApplicationConfig, HttpAdapterHost } from '@nestjs/core';

import { CoherentCache } from '../serving/coherent-cache.service.js';
import { jsonContentType } from '../serving/response/representation.js';
import { RouteSurvey, sentByDecorator, type CachedRoute } from './route-survey.js';

/** The parts of an Express response that determine how it serializes an object. */
interface ExpressResponse {
  readonly json: object;
  readonly app: { readonly settings: Readonly<Record<string, unknown>> };
  getHeader(name: string): unknown;
}

/**
 * Lets the interceptor return an entry's stored JSON on Express, instead of a copy of its value. Nest passes that string
 * to `res.send`, which is what `res.json` would do after serializing the copy. No other step of the request changes.
 */
@Injectable()
export class ExpressFastPath implements OnModuleInit {
  private checkedJson: object | undefined;

  constructor(
    private readonly cache: CoherentCache,
    private readonly adapterHost: HttpAdapterHost,
    private readonly survey: RouteSurvey,
    private readonly application: ApplicationConfig,
  ) {}

  onModuleInit(): void {
    const { runtime } = this.cache;
    if (runtime.database === undefined || !runtime.config.fastPath || !this.hasStockAdapter()) return;
    const all = this.survey.cachedRoutes();
    const routes = new Set<object>(all.map(({ options }) => options));
    // Controllers that inherit a handler share its `@Cached` options object. If one of them cannot use the fast path,
    // for example because of its interceptors, none of them does.
    for (const route of all) if (this.needsValue(route)) routes.delete(route.options);
    const globalCount = this.application.getGlobalInterceptors().length;
    runtime.acceptsJson = (route, response) =>
      routes.has(route) &&
      // Check that no global interceptor was added after startup, because a request-scoped controller would run it.
      this.application.getGlobalInterceptors().length === globalCount &&
      this.serializesPlainly(response as ExpressResponse);
  }

  /** Whether the adapter is Nest's unmodified `ExpressAdapter`. An overridden `reply` may transform the value. */
  private hasStockAdapter(): boolean {
    const { httpAdapter } = this.adapterHost;
    return httpAdapter?.constructor.name === 'ExpressAdapter' && !Object.hasOwn(httpAdapter, 'reply');
  }

  private needsValue(route: CachedRoute): boolean {
    const { options, handler } = route;
    return options.fastPath === false || sentByDecorator(handler).length > 0 || !this.survey.isCacheOutermost(route);
  }

  private serializesPlainly(response: ExpressResponse): boolean {
    const { settings } = response.app;
    if (settings['json replacer'] || settings['json spaces'] || settings['json escape']) return false;
    // With a content type other than JSON, Nest needs the original object, to check whether it is an error response.
    const contentType = response.getHeader('content-type');
    if (contentType !== undefined && contentType !== jsonContentType) return false;
    return this.isStockJson(response.json);
  }

  /**
   * Middleware can replace `res.json` on the response, on the application or in Express itself, so there is no original
   * to compare it with. Express's own function is recognized by the settings that its source text reads.
   */
  private isStockJson(json: object): boolean {
    if (json === this.checkedJson) return true;
    const source = Function.prototype.toString.call(json);
    if (!/^function json\(obj\)[^]*json replacer[^]*return this\.send\(body\);\s*}$/.test(source)) return false;
    this.checkedJson = json;
    return true;
  }
}

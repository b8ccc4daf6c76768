import { Injectable, Logger, RequestMethod, type OnModuleInit } from '@nestjs/common';
import { METHOD_METADATA } from '@nestjs/common/constants.js';
import { DiscoveryService, HttpAdapterHost, MetadataScanner } from '@nestjs/core';

import { isGroup, wholeCollection } from '../core/cache-key.js';
import { inspectProvider } from '../integrations/inspect-provider.js';
import { languageInterceptor } from '../integrations/nestjs-i18n.js';
import { RouteSurvey, type CachedRoute } from '../fast-path/route-survey.js';
import { cachedMetadata } from '../interceptor/cached.decorator.js';
import { pathCollection } from '../interceptor/path-key.js';
import { isWrapped } from '../interceptor/route-identity.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { bindingAdvice } from './binding-advice.js';

const cacheableMethods: readonly RequestMethod[] = [RequestMethod.GET, RequestMethod.HEAD, RequestMethod.ALL];

/** At startup, registers the cached routes with the cache, and warns of `@Cached` where it has no effect. */
@Injectable()
export class RouteAdvice implements OnModuleInit {
  constructor(
    private readonly cache: CoherentCache,
    private readonly survey: RouteSurvey,
    private readonly discovery: DiscoveryService,
    private readonly scanner: MetadataScanner,
    private readonly adapterHost: HttpAdapterHost,
  ) {}

  onModuleInit(): void {
    const { advice, routes, routesCachedInnermost, routesOfOtherCaches } = this.cache.runtime;
    const all = this.survey.cachedRoutes();
    const own: CachedRoute[] = [];
    for (const route of all) {
      if (route.caches.includes(this.cache) && route.caches.at(-1) !== this.cache) {
        routesOfOtherCaches.set(route.options, [...(routesOfOtherCaches.get(route.options) ?? []), route.controller]);
        continue;
      }
      const method = Reflect.getMetadata(METHOD_METADATA, route.handler) as RequestMethod | undefined;
      if (method !== undefined && !cacheableMethods.includes(method)) {
        advice.uncacheableMethod(route.name, RequestMethod[method]);
        continue;
      }
      routes.push(route);
      own.push(route);
      if (route.options.scope === 'private') advice.routesAwaitingUser.set(route.options, route.name);
      const collection = route.options.key === undefined ? pathCollection(route.options) : undefined;
      if (collection === undefined) advice.unknownRoutes.add(route.options);
      else if (isGroup(wholeCollection(collection))) advice.reservedCollection(route.name);
      else advice.cached(wholeCollection(collection));
      routesCachedInnermost.add(route.options);
    }
    for (const { name, options, caches } of all)
      if (options.tables !== undefined && caches.includes(this.cache) && this.cache.runtime.database === undefined)
        new Logger('CoherentCache').warn(
          `The option tables of ${name} has no effect, because the cache follows no database. Set the module's option database`,
        );
    // Routes that inherit one handler share one options object. Remove it if any of them has an inner interceptor.
    for (const route of all) if (!this.survey.isCacheInnermost(route)) routesCachedInnermost.delete(route.options);
    for (const name of this.methodsWithoutRoute())
      new Logger('CoherentCache').warn(
        `@Cached on ${name} has no effect, because it caches only HTTP routes. In a service or a resolver, use CoherentCache.wrap`,
      );
    // A script serves no routes, and lacks the interceptors that are bound when the HTTP application starts.
    if (!this.adapterHost.httpAdapter) return;
    this.warnOfBindings();
    this.warnOfSkippedInterceptors(own);
  }

  /** All users share the entry of a public route, so a skipped interceptor may be one that hides fields from some. */
  private warnOfSkippedInterceptors(routes: readonly CachedRoute[]): void {
    const routesBySkipped = new Map<string, string[]>();
    for (const route of routes.filter((each) => each.options.public === true && !isWrapped(each))) {
      const skipped = this.survey
        .interceptorsBehindGlobalBinding(route, this.cache)
        // The cache runs this one itself, before the lookup.
        .filter((name) => name !== languageInterceptor)
        .join(', ');
      if (skipped !== '') routesBySkipped.set(skipped, [...(routesBySkipped.get(skipped) ?? []), route.name]);
    }
    if (routesBySkipped.size === 0) return;
    const findings = [...routesBySkipped].map(([skipped, names]) => `Hits of ${names.join(', ')} skip ${skipped}. `);
    new Logger('CoherentCache').warn(
      `CacheInterceptor is bound globally, so later interceptors do not run on the hits of public routes. ${findings.join('')}` +
        'Every caller receives their output for the first one, which is safe only if they check no permission and hide no field. ' +
        'To run them on hits too, remove the global binding, and bind CacheInterceptor to each cached handler after its other interceptors',
    );
  }

  private warnOfBindings(): void {
    for (const [route, interceptors] of this.survey.bindings()) {
      const method = Reflect.getMetadata(METHOD_METADATA, route.handler) as RequestMethod;
      const warning = cacheableMethods.includes(method) ? bindingAdvice(route, interceptors) : undefined;
      if (warning !== undefined) new Logger('CoherentCache').warn(warning);
    }
  }

  private methodsWithoutRoute(): ReadonlySet<string> {
    const wrappers = [...this.discovery.getProviders(), ...this.discovery.getControllers()];
    return new Set(wrappers.flatMap(({ instance }) => inspectProvider(() => this.methodsWithoutRouteOf(instance), [])));
  }

  private methodsWithoutRouteOf(instance: unknown): readonly string[] {
    if (typeof instance !== 'object' || instance === null) return [];
    const prototype = Object.getPrototypeOf(instance) as Readonly<Record<string, object>> | null;
    return this.scanner.getAllMethodNames(prototype).flatMap((name) => {
      const method = prototype?.[name] as object;
      const isUseless = Reflect.hasMetadata(cachedMetadata, method) && !Reflect.hasMetadata(METHOD_METADATA, method);
      return isUseless ? `${prototype?.constructor.name}.${name}` : [];
    });
  }
}

import { Injectable, Logger, RequestMethod, type OnModuleInit } from '@nestjs/common';
import { METHOD_METADATA } from '@nestjs/common/constants.js';
import { DiscoveryService, HttpAdapterHost, MetadataScanner } from '@nestjs/core';

import { isGroup, wholeCollection } from '../core/cache-key.js';
import { inspectProvider } from '../integrations/inspect-provider.js';
import type { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { cachedMetadata } from '../interceptor/cached.decorator.js';
import { pathCollection } from '../interceptor/path-key.js';
import { unignoredProviders } from '../interceptor/request-key.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { bindingAdvice } from './binding-advice.js';
import { isCache, RouteSurvey, type CachedMethod, type ControllerMethod } from '../interceptor/route-survey.js';

const logger = new Logger('CoherentCache');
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
    const { advice, database } = this.cache.runtime;
    const uncached: string[] = [];
    for (const route of this.survey.cachedMethods()) {
      const { name, options, handler } = route;
      const serving = this.cacheOf(route);
      if (serving !== undefined && serving.runtime !== this.cache.runtime) continue;
      const method = Reflect.getMetadata(METHOD_METADATA, handler) as RequestMethod | undefined;
      if (method !== undefined && !cacheableMethods.includes(method)) {
        advice.uncacheableMethod(name, RequestMethod[method]);
        continue;
      }
      if (options.scope === 'private') advice.routesAwaitingUser.set(options, name);
      const collection = options.key === undefined ? pathCollection(options) : undefined;
      if (collection === undefined) advice.unknownRoutes.add(options);
      else if (isGroup(wholeCollection(collection))) advice.reservedCollection(name);
      else advice.cached(wholeCollection(collection));
      if (method !== undefined) uncached.push(...this.whyUncached(route));
      if (options.tables !== undefined && serving !== undefined && database === undefined)
        logger.warn(
          `The option tables of ${name} has no effect, because the cache follows no database. Set the module's option database`,
        );
    }
    for (const name of this.methodsWithoutRoute())
      logger.warn(
        `@Cached on ${name} has no effect, because it caches only HTTP routes. In a service or a resolver, use CoherentCache.wrap`,
      );
    // A script serves no routes, and lacks the interceptors that are bound when the HTTP application starts.
    if (!this.adapterHost.httpAdapter) return;
    this.warnOfBindings();
    if (uncached.length > 0)
      logger.warn(`These routes run uncached:${uncached.map((line) => `\n  - ${line}`).join('')}`);
  }

  /** Returns the cache of the binding that is closest to the handler, if that binding already has an instance. */
  private cacheOf(route: CachedMethod): CoherentCache | undefined {
    const binding = this.survey.interceptorsOf(route).findLast(isCache);
    const { instance = binding } = Object(binding) as { readonly instance?: unknown };
    return (instance as Partial<CacheInterceptor> | undefined)?.cache;
  }

  private whyUncached(method: CachedMethod): readonly string[] {
    const route = this.survey.describe(method);
    const shared = unignoredProviders(this.cache.runtime, route).map(
      (provider) =>
        `${route.name} can leave a value for an interceptor in the request-scoped provider ${provider}, which a hit would not do. If it leaves none, set ignoreLocals: [${JSON.stringify(provider)}] in @Cached`,
    );
    if (route.hiddenInput === undefined || route.options.scope === 'private') return shared;
    return [
      `${route.name} can read anything through ${route.hiddenInput}. Pass the method what it needs with a parameter decorator, or return everything that it reads there from the option inputs of @Cached`,
      ...shared,
    ];
  }

  private warnOfBindings(): void {
    for (const route of this.survey.methods()) {
      const method = Reflect.getMetadata(METHOD_METADATA, route.handler) as RequestMethod;
      if (!cacheableMethods.includes(method)) continue;
      const warning = bindingAdvice(route, this.survey.interceptorsOf({ ...route, handler: routedHandlerOf(route) }));
      if (warning) logger.warn(warning);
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

/** Nest reads a handler from the instance, where a tracer's proxy can have its own list of interceptors. */
function routedHandlerOf({ host, controller, methodName, handler }: ControllerMethod): object {
  return inspectProvider(() => {
    const routed = Reflect.get(host?.controllers.get(controller as never)?.instance as object, methodName) as object;
    return Reflect.hasMetadata(cachedMetadata, routed) ? routed : handler;
  }, handler);
}

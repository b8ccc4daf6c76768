import { Injectable, Logger, type CanActivate, type NestInterceptor } from '@nestjs/common';
import {
  GUARDS_METADATA,
  INTERCEPTORS_METADATA,
  REDIRECT_METADATA,
  RENDER_METADATA,
} from '@nestjs/common/constants.js';
import { ApplicationConfig, DiscoveryService, MetadataScanner, ModulesContainer } from '@nestjs/core';

import { AutomaticInterceptor, innermostInterceptor } from '../interceptor/automatic-interceptor.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { cachedMetadata, type CachedOptions } from '../interceptor/cached.decorator.js';
import { isWrapped } from '../interceptor/route-identity.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { inspectProvider } from '../integrations/inspect-provider.js';
import { declaredResponse, type DeclaredResponse } from './declared-response.js';
import { missingNestInternal } from './nest-internals.js';
import { bound, guardsOf, type ControllerWrapper } from './route-guards.js';
import { servedPaths } from './served-paths.js';

/** A handler with `@Cached`. */
export interface CachedRoute {
  /** The name of the route, in the form `Controller.method`. */
  readonly name: string;
  readonly methodName: string;
  /**
   * The paths of the route, such as `/api/v1/products/:name`. They include the prefixes and versions that the
   * application has been given so far.
   */
  readonly paths: readonly string[];
  /** Nest's record of the module that declares the controller. */
  readonly host: ControllerWrapper['host'];
  readonly controller: object;
  readonly handler: object;
  readonly options: CachedOptions;
  readonly declared: DeclaredResponse;
  /**
   * The guards in the order in which they run. Undefined if the route or a guard is instantiated for each request, or
   * if Nest does not expose the guards.
   */
  readonly guards: readonly CanActivate[] | undefined;
  /**
   * The caches that the route's interceptors serve from. Different modules of one application may have different
   * caches.
   */
  readonly caches: readonly CoherentCache[];
}

/** A method of a controller, with or without `@Cached`. */
export interface ControllerMethod extends Pick<CachedRoute, 'name' | 'methodName' | 'host' | 'controller' | 'handler'> {
  readonly options: CachedOptions | undefined;
}

/**
 * A step that a fast path would skip: something that runs before the handler, other than the cache and pipes, or
 * something that shapes the response.
 */
export interface SkippedStep {
  readonly kind: 'guard' | 'interceptor' | 'decorator' | 'hook' | 'serializer';
  readonly name: string;
  readonly where: 'on the handler' | 'on the controller' | 'on the route' | 'global';
}

/**
 * Finds the application's cached routes and the steps that run before their handlers. Query it during module
 * initialization or later.
 */
@Injectable()
export class RouteSurvey {
  private checked: { readonly missing: string | undefined } | undefined;

  constructor(
    private readonly discovery: DiscoveryService,
    private readonly scanner: MetadataScanner,
    private readonly application: ApplicationConfig,
    private readonly modules: ModulesContainer,
  ) {}

  cachedRoutes(): readonly CachedRoute[] {
    const { application, modules } = this;
    return this.discovery.getControllers().flatMap((wrapper) =>
      this.methodsOf(wrapper).flatMap((method) => {
        const { host, controller, handler, options } = method;
        if (options === undefined) return [];
        return {
          ...method,
          options,
          paths: servedPaths(application, {
            controller,
            handler,
            module: host?.metatype,
            applicationId: modules.applicationId,
          }),
          declared: declaredResponse(handler),
          guards:
            this.missingInternal === undefined ? guardsOf(wrapper, { controller, handler, application }) : undefined,
          caches: this.interceptorsOf(method).flatMap((step) => cachesUsedBy(step, wrapper)),
        };
      }),
    );
  }

  /**
   * Returns every method of a controller with its interceptors, or nothing if Nest does not expose them. An interceptor
   * that injects `CacheInterceptor` is assumed to call it, so both are listed.
   */
  bindings(): readonly (readonly [method: ControllerMethod, interceptors: readonly unknown[]])[] {
    if (this.missingInternal !== undefined) return [];
    const methods = this.discovery.getControllers().flatMap((wrapper) => this.methodsOf(wrapper));
    return methods.map((method) => [
      method,
      this.interceptorsOf(method).flatMap((step) => [step, ...injectedCaches(step)]),
    ]);
  }

  private methodsOf(wrapper: ControllerWrapper): readonly ControllerMethod[] {
    const { metatype, host } = wrapper;
    const instance: unknown = wrapper.instance;
    if (instance === null || typeof instance !== 'object' || metatype === null) return [];
    const prototype = Object.getPrototypeOf(instance) as Record<string, unknown>;
    return this.scanner.getAllMethodNames(prototype).flatMap((methodName) => {
      const handler = prototype[methodName];
      if (typeof handler !== 'function') return [];
      const options = Reflect.getMetadata(cachedMetadata, handler) as CachedOptions | undefined;
      return { name: `${metatype.name}.${methodName}`, methodName, host, controller: metatype, handler, options };
    });
  }

  /** Returns whether the route has `CacheInterceptor` itself, not a subclass, and no other interceptor. */
  isCachedAlone(route: CachedRoute): boolean {
    const bindings = this.interceptorsOf(route);
    return bindings.length > 0 && bindings.every(isExactlyTheCache);
  }

  /** Returns whether the route's first interceptor is `CacheInterceptor` itself, and no other code sees a hit. */
  isCacheOutermost(route: CachedRoute): boolean {
    return !isWrapped(route) && isExactlyTheCache(this.interceptorsOf(route)[0]);
  }

  /** Returns whether the route has no other interceptor or wrapper between `CacheInterceptor` itself and the handler. */
  isCacheInnermost(route: CachedRoute): boolean {
    const bindings = this.interceptorsOf(route);
    const first = bindings.findIndex(isCache);
    return !isWrapped(route) && first !== -1 && bindings.slice(first).every(isExactlyTheCache);
  }

  /**
   * Names the interceptors that the route's hits skip, in the order in which they run, if a global binding of `cache`
   * serves the route. An interceptor that injects `CacheInterceptor` is assumed to call it.
   */
  interceptorsBehindGlobalBinding(route: CachedRoute, cache: CoherentCache): readonly string[] {
    const bindings = this.interceptorsOf(route);
    const first = bindings.findIndex((step) =>
      isCache(step) ? (cacheInterceptorOf(step)?.cache ?? cache) === cache : injectedCaches(step).length > 0,
    );
    if (first === -1 || first >= this.globalInterceptors().length) return [];
    return this.steps('interceptor', 'on the route', bindings.slice(first + 1)).map(({ name }) => name);
  }

  private globalInterceptors(): readonly unknown[] {
    return [...this.application.getGlobalInterceptors(), ...this.application.getGlobalRequestInterceptors()];
  }

  /** A private API that this version of Nest lacks. While one is missing, no route qualifies for a fast path. */
  private get missingInternal(): string | undefined {
    if (this.checked !== undefined) return this.checked.missing;
    const missing = missingNestInternal(this.application, this.discovery.getControllers());
    this.checked = { missing };
    if (missing !== undefined)
      new Logger('CoherentCache').warn(
        `The fast path is disabled, because this version of Nest does not expose ${missing}. CacheInterceptor serves all hits. Upgrade @quorumkit/cache.`,
      );
    return missing;
  }

  private interceptorsOf({ host, controller, handler, options }: ControllerMethod): readonly unknown[] {
    if (this.missingInternal !== undefined) return [];
    const automatic = cacheInterceptorOf(host?.injectables.get(AutomaticInterceptor));
    return [
      ...this.globalInterceptors(),
      ...bound<NestInterceptor>(INTERCEPTORS_METADATA, controller),
      ...bound<NestInterceptor>(INTERCEPTORS_METADATA, handler),
    ].flatMap((step): unknown[] => {
      if (step === innermostInterceptor) return [];
      if (step !== AutomaticInterceptor) return [step];
      return options !== undefined && automatic?.onlyRoutes?.has(options) === true ? [automatic] : [];
    });
  }

  /**
   * Returns the guards, interceptors and response decorators of the route, which a fast path would skip. Pipes and
   * `CacheInterceptor` are not included.
   */
  stepsBefore({ controller, handler }: CachedRoute): readonly SkippedStep[] {
    const { application, missingInternal } = this;
    if (missingInternal !== undefined)
      return [
        { kind: 'guard', where: 'global', name: `unknown: this version of Nest does not expose ${missingInternal}` },
      ];
    const globalGuards: readonly unknown[] = [
      ...application.getGlobalGuards(),
      ...application.getGlobalRequestGuards(),
    ];
    return [
      ...this.steps('guard', 'on the handler', bound<CanActivate>(GUARDS_METADATA, handler)),
      ...this.steps('guard', 'on the controller', bound<CanActivate>(GUARDS_METADATA, controller)),
      ...this.steps('guard', 'global', globalGuards),
      ...this.steps('interceptor', 'on the handler', bound<NestInterceptor>(INTERCEPTORS_METADATA, handler)),
      ...this.steps('interceptor', 'on the controller', bound<NestInterceptor>(INTERCEPTORS_METADATA, controller)),
      ...this.steps('interceptor', 'global', this.globalInterceptors()),
      ...sentByDecorator(handler).map((name) => ({ kind: 'decorator', where: 'on the handler', name }) as const),
    ];
  }

  /** Names the interceptors of the controller and of the handler in the order in which they run, without the cache's. */
  ownInterceptorsOf({ controller, handler }: CachedRoute): readonly string[] {
    const found = [controller, handler].flatMap((target) => bound(INTERCEPTORS_METADATA, target));
    return this.steps('interceptor', 'on the route', found).map(({ name }) => name);
  }

  private steps(
    kind: SkippedStep['kind'],
    where: SkippedStep['where'],
    found: readonly unknown[],
  ): readonly SkippedStep[] {
    return found
      .filter((step) => step !== AutomaticInterceptor && step !== innermostInterceptor && !isCache(step))
      .map((step) => ({ kind, where, name: nameOf(step) ?? this.describeUnnamed(kind, step) }));
  }

  /** The step may be a provider's instance, or Nest's wrapper for a request-scoped provider. */
  private describeUnnamed(kind: SkippedStep['kind'], step: unknown): string {
    const host = [...this.modules.values()].find(({ providers, injectables }) =>
      [...providers.values(), ...injectables.values()].some((each) => each === step || each.instance === step),
    );
    return host === undefined ? `an unnamed ${kind}` : `an unnamed ${kind} of ${host.name}`;
  }
}

/** Returns which of `@Redirect` and `@Render` the handler has. With either, Nest does not send its return value. */
export function sentByDecorator(handler: object): readonly string[] {
  return Object.entries({ '@Redirect': REDIRECT_METADATA, '@Render': RENDER_METADATA })
    .filter(([, metadata]) => Reflect.hasMetadata(metadata, handler))
    .map(([name]) => name);
}

/**
 * Returns whether the step is `CacheInterceptor` or a subclass. It may be bound as a class, as an instance, or in
 * Nest's wrapper for a provider (`APP_INTERCEPTOR`).
 */
export function isCache(step: unknown): boolean {
  if (typeof step === 'function') return step === CacheInterceptor || step.prototype instanceof CacheInterceptor;
  return cacheInterceptorOf(step) !== undefined;
}

/** Reads the constructor's parameter types, because a request-scoped interceptor has no instance at startup. */
function injectedCaches(step: unknown): readonly unknown[] {
  return inspectProvider(() => {
    const { metatype, constructor } = step as { readonly metatype?: object; readonly constructor: object };
    const type = typeof step === 'function' ? step : (metatype ?? constructor);
    return ((Reflect.getMetadata('design:paramtypes', type) ?? []) as readonly unknown[]).filter(isCache);
  }, []);
}

function cachesUsedBy(step: unknown, { host }: ControllerWrapper): readonly CoherentCache[] {
  const found = cacheInterceptorOf(typeof step === 'function' ? host?.injectables.get(step as never)?.instance : step);
  return found === undefined ? [] : [found.cache];
}

/** Like `isCache`, but excludes subclasses, because a subclass may add behavior that the fast path would skip. */
function isExactlyTheCache(step: unknown): boolean {
  return step === CacheInterceptor || cacheInterceptorOf(step)?.constructor === CacheInterceptor;
}

function cacheInterceptorOf(step: unknown): CacheInterceptor | undefined {
  return inspectProvider(() => {
    if (step instanceof CacheInterceptor) return step;
    const { instance } = Object(step) as { readonly instance?: unknown };
    return instance instanceof CacheInterceptor ? instance : undefined;
  }, undefined);
}

/** An object literal has no name, and Nest names the wrapper of a factory after its token, such as `APP_GUARD`. */
function nameOf(step: unknown): string | undefined {
  const found = inspectProvider(() => {
    const { name, constructor } = Object(step) as {
      readonly name?: unknown;
      readonly constructor?: { readonly name?: string };
    };
    return typeof step === 'function' || (typeof name === 'string' && name !== '') ? name : constructor?.name;
  }, undefined);
  return typeof found === 'string' && !/^(Object$|APP_[A-Z]+ |$)/.test(found) ? found : undefined;
}

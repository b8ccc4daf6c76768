import { AsyncLocalStorage } from 'node:async_hooks';

import { CUSTOM_ROUTE_ARGS_METADATA, INTERCEPTORS_METADATA, ROUTE_ARGS_METADATA } from '@nestjs/common/constants.js';
import {
  MetadataScanner,
  REQUEST,
  type ApplicationConfig,
  type DiscoveryService,
  type ModulesContainer,
} from '@nestjs/core';

import { inspectProvider, targetOf } from '../integrations/inspect-provider.js';
import { clsStoreProvider, type StoreProvider } from '../integrations/nestjs-cls.js';
import { isObserveModule } from '../integrations/observe.js';
import { cachedMetadata, type CachedOptions } from './cached.decorator.js';
import type { Storage } from './fetch-watch.js';
import { handlerOf } from './path-key.js';
import { callRestorer } from './route-call.js';
import { RouteStores } from './route-stores.js';
import type { Route } from './route.js';

type Wrapper = ReturnType<DiscoveryService['getControllers']>[number];

type NamedStore = StoreProvider & { readonly name: string; readonly isOfTracer: boolean };

/** A method of a controller, with or without `@Cached`. */
export interface ControllerMethod {
  /** The name of the route, in the form `Controller.method`. */
  readonly name: string;
  readonly methodName: string;
  /** Nest's record of the module that declares the controller. */
  readonly host: Wrapper['host'];
  readonly controller: object;
  readonly handler: object;
  readonly options: CachedOptions | undefined;
}

export interface CachedMethod extends ControllerMethod {
  readonly options: CachedOptions;
}

/** Marks `CacheInterceptor` and its subclasses, which use this file and so cannot be imported here. */
export const cacheInterceptorMark = Symbol('cache interceptor');

/** The decorators that give a method more than data, by their number in Nest's `RouteParamtypes`. */
const openParameters: Readonly<Record<string, string>> = { 0: '@Req()', 1: '@Res()', 2: '@Next()', 7: '@Session()' };

const surveys = new WeakMap<object, RouteSurvey>();
let routeCount = 0;

/** Finds the cached routes of one application, and the code around them. */
export class RouteSurvey {
  private readonly routes = new Map<CachedOptions, Map<object, Route>>();
  private providedStores: readonly NamedStore[] | undefined;

  constructor(
    private readonly modules: ModulesContainer,
    private readonly application: ApplicationConfig,
  ) {}

  /** Returns the application's one survey. */
  static of(this: void, modules: ModulesContainer, application: ApplicationConfig): RouteSurvey {
    return surveys.getOrInsertComputed(application, () => new RouteSurvey(modules, application));
  }

  methods(): readonly ControllerMethod[] {
    const scanner = new MetadataScanner();
    return this.controllers().flatMap(({ metatype: controller, host }) => {
      const prototype = (controller?.prototype ?? {}) as Readonly<Record<string, object>>;
      return scanner.getAllMethodNames(prototype).map((methodName) => {
        const handler = prototype[methodName] as object;
        const options = Reflect.getMetadata(cachedMetadata, handler) as CachedOptions | undefined;
        const name = `${controller?.name}.${methodName}`;
        return { name, methodName, host, controller: controller as object, handler, options };
      });
    });
  }

  cachedMethods(): readonly CachedMethod[] {
    return this.methods().filter((method): method is CachedMethod => method.options !== undefined);
  }

  /** Returns the interceptors in the order in which they run, as instances or in Nest's wrappers. */
  interceptorsOf({
    host,
    controller,
    handler,
  }: Pick<ControllerMethod, 'host' | 'controller' | 'handler'>): readonly unknown[] {
    const { application } = this;
    const own = [controller, handler]
      .flatMap(interceptorsOn)
      .filter((step) => step !== callRestorer)
      .map((step) => host?.injectables.get(step as never) ?? step);
    return [...application.getGlobalInterceptors(), ...application.getGlobalRequestInterceptors(), ...own];
  }

  /** Describes a route. The result is kept, so call this only for a request, when every interceptor is bound. */
  routeOf(options: CachedOptions, controller: object, handler: object): Route {
    let route = this.routes.get(options)?.get(controller);
    if (route !== undefined) return route;
    route = this.describe({ options, controller, handler });
    // Controllers that inherit a handler share its options.
    this.routes.set(options, (this.routes.get(options) ?? new Map<object, Route>()).set(controller, route));
    return route;
  }

  describe(method: Pick<CachedMethod, 'options' | 'controller' | 'handler'>): Route {
    const { options, controller } = method;
    const methodName = handlerOf(options)?.methodName ?? '';
    const parameters = parametersOf(controller, methodName);
    const mounts = this.controllers().filter(({ metatype }) => metatype === controller);
    const scoped = mounts.flatMap(scopedDependenciesOf);
    const interceptors = this.interceptorsOf({ ...method, host: mounts[0]?.host });
    const ofInterceptors = interceptors.flatMap((step) => scopedDependenciesOf(step as Wrapper));
    const inputs = [
      ...parameters.flatMap(({ type }) => openParameters[type] ?? []),
      ...scoped.map(({ name }) => `the request-scoped provider ${String(name)}`),
    ];
    return {
      name: `${(controller as { readonly name: string }).name}.${String(methodName)}`,
      number: ++routeCount,
      options,
      hiddenInput: options.inputs === undefined ? inputs[0] : undefined,
      hasSeveralMounts: mounts.length > 1,
      // `RequestState` inspects the request itself.
      sharedProviders: scoped
        .filter((each) => each.token !== REQUEST && ofInterceptors.includes(each))
        .map(({ name }) => String(name)),
      customArguments: parameters
        .filter(({ type }) => type.endsWith(CUSTOM_ROUTE_ARGS_METADATA))
        .map(({ index }) => index),
      hasOtherInterceptors: !interceptors.every(isCache),
      hasLaterInterceptors: !interceptors.slice(interceptors.findIndex(isCache) + 1).every(isCache),
      isStreaming: false,
      hitCount: 0,
      stores: new RouteStores((storage) => this.nameOf(storage)),
      asyncStores: () =>
        this.stores().map(({ name, read, isOfTracer }) => [name, inspectProvider(read, undefined), isOfTracer]),
    };
  }

  private controllers(): readonly Wrapper[] {
    return [...this.modules.values()].flatMap(({ controllers }) => [...controllers.values()]);
  }

  private nameOf(storage: Storage): string | undefined {
    const providers = this.stores().filter((each) => inspectProvider(() => each.uses(storage), false));
    if (providers.some(({ isOfTracer }) => isOfTracer)) return undefined;
    return providers[0]?.name ?? (inspectProvider(() => storage.name, '') || 'AsyncLocalStorage');
  }

  private stores(): readonly NamedStore[] {
    return (this.providedStores ??= [...this.modules.values()]
      .flatMap(({ providers }) => [...providers.values()])
      .flatMap((provider) => {
        const store = inspectProvider(() => storeProviderOf(provider), undefined);
        const isOfTracer = isObserveModule(provider.host?.name);
        return store === undefined ? [] : [{ ...store, name: String(provider.name), isOfTracer }];
      }));
  }
}

/** Returns the interceptors that decorators have bound to a class or a handler. */
export function interceptorsOn(target: object): readonly unknown[] {
  return (Reflect.getMetadata(INTERCEPTORS_METADATA, target) ?? []) as readonly unknown[];
}

/** Whether the step is `CacheInterceptor` or a subclass: as a class, as an instance, or in Nest's wrapper. */
export function isCache(step: unknown): boolean {
  return inspectProvider(() => {
    const { prototype, instance } = step as { readonly prototype?: unknown; readonly instance?: unknown };
    return [step, prototype, instance].some((each) => cacheInterceptorMark in Object(each));
  }, false);
}

/** Returns the decorated parameters of a method. Nest stores each under a key of the form `type:index`. */
export function parametersOf(
  controller: object,
  methodName: string | symbol,
): readonly { readonly type: string; readonly index: number }[] {
  const keys = Object.keys((Reflect.getMetadata(ROUTE_ARGS_METADATA, controller, methodName) ?? {}) as object);
  return keys.map((key) => key.split(':')).map(([type = '', index]) => ({ type, index: Number(index) }));
}

function storeProviderOf({ name, instance }: Wrapper): StoreProvider | undefined {
  if (!(instance instanceof AsyncLocalStorage)) return clsStoreProvider(name, instance);
  // Node.js keeps one store for a storage, and another for a proxy of it. The application may use either.
  const storage = targetOf(instance);
  return {
    read: (): unknown => storage.getStore() ?? instance.getStore(),
    uses: (other) => other === storage || other === instance,
  };
}

/** Returns the request-scoped providers that a class injects, directly or indirectly. An instance has none. */
function scopedDependenciesOf(wrapper: Wrapper | undefined): readonly Wrapper[] {
  const direct = (each: Wrapper | undefined): readonly Wrapper[] =>
    [
      ...(each?.getCtorMetadata?.() ?? []),
      ...(each?.getPropertiesMetadata?.() ?? []).map((property) => property.wrapper),
    ]
      // A missing optional dependency leaves a gap in the list.
      .filter((dependency) => dependency?.isDependencyTreeStatic() === false);
  const found = new Set(inspectProvider(() => direct(wrapper), []));
  // The iterator of a set also visits the members that are added meanwhile.
  for (const provider of found) for (const dependency of direct(provider)) found.add(dependency);
  return [...found];
}

import { isDeepStrictEqual } from 'node:util';

import {
  Inject,
  Module,
  Optional,
  type DynamicModule,
  type FactoryProvider,
  type ModuleMetadata,
  type NestModule,
} from '@nestjs/common';
import { DiscoveryModule, ModuleRef, ModulesContainer } from '@nestjs/core';

import { MovingCaller } from '../calls/moving-caller.js';
import { PoolCaller } from '../calls/pool-caller.js';
import { leaseholderScheduler } from '../calls/scheduler.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { LeaseRenewer } from '../lease/lease-renewer.js';
import { CacheMetrics } from '../metrics/cache-metrics.js';
import type { CoherentCacheOptions, OwnDataCacheOptions } from '../serving/cache-options.js';
import { createRuntime, type CacheRuntime } from '../serving/cache-runtime.js';
import { createStore } from '../serving/cache-store.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { parseCacheOptions } from '../serving/parse-cache-options.js';
import { AutomaticBinding } from './automatic-binding.js';
import { cacheServing } from './cache-serving.js';
import { chooseMode } from './choose-mode.js';
import { rejectSecondCache } from './one-cache.js';

type GivenOptions = CoherentCacheOptions | OwnDataCacheOptions;

/** The options of `CoherentCacheModule.forRootAsync`. `useFactory` returns the options of the cache. */
export interface CoherentCacheAsyncOptions extends Pick<ModuleMetadata, 'imports'> {
  readonly inject?: FactoryProvider['inject'];
  readonly useFactory: (...injected: never[]) => GivenOptions | Promise<GivenOptions>;
  /** Whether the cache is available in all modules. Default: false. */
  readonly isGlobal?: boolean;
}

const OPTIONS = Symbol.for('@quorumkit/cache:options');
const RUNTIME = Symbol.for('@quorumkit/cache:runtime');
const LIFECYCLE = Symbol.for('@quorumkit/cache:instance');

/** Stands for every options object that has only this mode. */
const oneProcess: OwnDataCacheOptions = Object.freeze({ instances: 'one' });

/**
 * The dynamic module for each options object. Nest distinguishes dynamic modules by identity, and would create a
 * separate cache for each new object.
 */
const modules = new WeakMap<object, DynamicModule>();

/**
 * Provides and exports {@link CoherentCache} and {@link CacheInterceptor}. If another service owns the data, it also
 * provides {@link LeaseRenewer}.
 *
 * Register it once in the root module, with `isGlobal: true`. Alternatively, each feature module can import it. Modules
 * that pass the same options object to `forRoot`, or only `instances: 'one'`, share one cache.
 *
 * @example
 * ```ts
 * @Module({ imports: [CoherentCacheModule.forRoot({ instances: 'one', isGlobal: true, capacity: 10_000 })] })
 * export class AppModule {}
 * ```
 */
@Module({})
export class CoherentCacheModule implements NestModule {
  @Optional() @Inject(AutomaticBinding) private readonly binding?: AutomaticBinding;

  /** Nest calls this before it registers the routes. */
  configure(): void {
    this.binding?.bind();
  }

  /**
   * Registers the cache. The options must name a mode: `instances` or `database` for the application's own data, or
   * `origin` for the data of another service.
   *
   * The application fails at startup with {@link CacheOptionsError} if the options are invalid, and with
   * {@link SecondCacheError} if it creates two caches for the same data.
   */
  static forRoot(options: GivenOptions & { readonly isGlobal?: boolean }): DynamicModule {
    // A JavaScript program that passes nothing must also reach the error about the mode.
    const given: typeof options = isDeepStrictEqual(options, oneProcess) ? oneProcess : (options ?? {});
    return modules.getOrInsertComputed(given, () =>
      CoherentCacheModule.forRootAsync({ useFactory: () => given, isGlobal: given.isGlobal ?? false }),
    );
  }

  /**
   * Registers the cache with options that `useFactory` returns, for example from a configuration service. Each call
   * creates a separate cache.
   */
  static forRootAsync(options: CoherentCacheAsyncOptions): DynamicModule {
    return {
      module: CoherentCacheModule,
      global: options.isGlobal ?? false,
      imports: [DiscoveryModule, ...(options.imports ?? [])],
      providers: [
        {
          provide: OPTIONS,
          inject: options.inject ?? [],
          useFactory: options.useFactory as FactoryProvider['useFactory'],
        },
        {
          provide: RUNTIME,
          inject: [OPTIONS, ModulesContainer, ModuleRef],
          useFactory: assembleRuntime,
        },
        { provide: LIFECYCLE, inject: [RUNTIME], useFactory: ({ runtime }: Assembled) => runtime.lifecycle ?? null },
        {
          provide: CoherentCache,
          inject: [RUNTIME],
          useFactory: ({ runtime }: Assembled) => new CoherentCache(runtime),
        },
        { provide: LeaseRenewer, inject: [CoherentCache], useFactory: createLeaseRenewer },
        {
          provide: CacheMetrics,
          inject: [CoherentCache],
          useFactory: (cache: CoherentCache) => new CacheMetrics(cache.runtime),
        },
        AutomaticBinding,
        ...cacheServing,
      ],
      exports: [CoherentCache, CacheInterceptor, LeaseRenewer],
    };
  }
}

/** The runtime's identity stands for the cache, so it is not a provider itself, which Nest may replace with a proxy. */
interface Assembled {
  readonly runtime: CacheRuntime;
}

function assembleRuntime(given: GivenOptions, container: ModulesContainer, moduleRef: ModuleRef): Assembled {
  const config = parseCacheOptions(given);
  rejectSecondCache(container, config);
  const store = createStore(config, leaseholderScheduler);
  return { runtime: createRuntime(store, chooseMode(store, moduleRef)) };
}

/** Creates the lease renewer if another service owns the data. Otherwise, no owner exists to grant a lease. */
function createLeaseRenewer({ runtime }: CoherentCache): LeaseRenewer | undefined {
  const { subscription } = runtime.config;
  if (subscription === undefined) return undefined;
  const { origin, auth } = subscription;
  return new LeaseRenewer(
    runtime,
    new MovingCaller(origin, ({ url, receiver }) => new PoolCaller({ baseUrl: url, receiver, connections: 2, auth })),
  );
}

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
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { leaseToItself } from '../serving/own-data.js';
import { parseCacheOptions } from '../serving/parse-cache-options.js';
import { AutomaticBinding } from './automatic-binding.js';
import { cacheServing } from './cache-serving.js';
import { refuseSecondCache } from './one-cache.js';

type GivenOptions = CoherentCacheOptions | OwnDataCacheOptions;

/** `useFactory` returns the options. */
export interface CoherentCacheAsyncOptions extends Pick<ModuleMetadata, 'imports'> {
  readonly inject?: FactoryProvider['inject'];
  readonly useFactory: (...injected: never[]) => GivenOptions | Promise<GivenOptions>;
  readonly isGlobal?: boolean;
}

const OPTIONS = Symbol.for('@quorumkit/cache:options');
const RUNTIME = Symbol.for('@quorumkit/cache:runtime');
const INSTANCE = Symbol.for('@quorumkit/cache:instance');

const nothingSaid: OwnDataCacheOptions = Object.freeze({});

/** Nest tells dynamic modules apart by identity, and makes one cache for each. */
const modules = new WeakMap<object, DynamicModule>();

/**
 * Provides and exports `CoherentCache` and `CacheInterceptor`, and `LeaseRenewer` where another service owns the data.
 * Several feature modules may import it with the same options object, or all with none: they share one cache.
 */
@Module({})
export class CoherentCacheModule implements NestModule {
  @Optional() @Inject(AutomaticBinding) private readonly binding?: AutomaticBinding;

  /** Nest calls this after the application has added its global interceptors, and before it registers the routes. */
  configure(): void {
    this.binding?.bind();
  }

  /** Without `origin`, `subscriberId`, `callbackUrl` and `auth` the process owns the data itself. */
  static forRoot(options: GivenOptions & { readonly isGlobal?: boolean } = nothingSaid): DynamicModule {
    let module = modules.get(options);
    if (module === undefined) {
      module = CoherentCacheModule.forRootAsync({ useFactory: () => options, isGlobal: options.isGlobal ?? false });
      modules.set(options, module);
    }
    return module;
  }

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
        { provide: RUNTIME, inject: [OPTIONS, ModulesContainer], useFactory: createCacheRuntime },
        { provide: INSTANCE, inject: [RUNTIME, ModuleRef], useFactory: connectSource },
        // After `INSTANCE`, so that nobody gets a cache that does not tell the others yet.
        {
          provide: CoherentCache,
          inject: [RUNTIME, INSTANCE],
          useFactory: (runtime: CacheRuntime) => new CoherentCache(runtime),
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

function createCacheRuntime(given: GivenOptions, application: ModulesContainer): CacheRuntime {
  const config = parseCacheOptions(given);
  refuseSecondCache(application, config);
  const runtime = createRuntime(config, leaseholderScheduler);
  if (config.subscription === undefined && config.instances === undefined) leaseToItself(runtime);
  return runtime;
}

/** Returns the provider of the database or of the other instances, so that Nest calls its lifecycle hooks. */
function connectSource(runtime: CacheRuntime, application: ModuleRef): object | null {
  const { database, instances } = runtime.config;
  if (database !== undefined) return (runtime.database = database.follow(runtime));
  return instances?.join(runtime, application) ?? null;
}

/** Nobody grants a lease to who owns the data. */
function createLeaseRenewer({ runtime }: CoherentCache): LeaseRenewer | undefined {
  const { subscription } = runtime.config;
  if (subscription === undefined) return undefined;
  const { origin, auth } = subscription;
  return new LeaseRenewer(
    runtime,
    new MovingCaller(
      () => origin,
      ({ url, receiver }) => new PoolCaller({ baseUrl: url, receiver, connections: 2, auth }),
    ),
  );
}

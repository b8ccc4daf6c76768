import { Module, type DynamicModule, type FactoryProvider, type ModuleMetadata } from '@nestjs/common';

import { CALL_AUTHENTICATION, CallAuthGuard } from '../calls/call-auth.guard.js';
import { PoolCaller } from '../calls/pool-caller.js';
import { systemScheduler } from '../calls/scheduler.js';
import { CachePublisher, type PublisherParts } from './cache-publisher.js';
import { parsePublisherOptions } from './parse-publisher-options.js';
import { PublisherCounters, PublisherMetrics } from './publisher-metrics.js';
import type { CachePublisherOptions, PublisherConfig } from './publisher-options.js';
import { SubscriberCalls } from './subscriber-calls.js';
import { PUBLISHER_CONFIG, SubscribersController } from './subscribers.controller.js';

/** The options of `CachePublisherModule.forRootAsync`. */
export interface CachePublisherAsyncOptions extends Pick<ModuleMetadata, 'imports'> {
  readonly inject?: FactoryProvider['inject'];
  readonly useFactory: (...injected: never[]) => CachePublisherOptions | Promise<CachePublisherOptions>;
  readonly isGlobal?: boolean;
}

const OPTIONS = Symbol.for('@quorumkit/cache:publisher-options');
const PARTS = Symbol.for('@quorumkit/cache:publisher-parts');

/**
 * The module for a service that owns data which other processes cache. It provides and exports {@link CachePublisher}.
 *
 * The module mounts the routes on which subscribers obtain and release their leases: `POST /subscribers`, `PUT
 * /subscribers/:id/heartbeat` and `DELETE /subscribers/:id`. Serve them on an internal listener only.
 *
 * @example
 * ```ts
 * const publisherModule = CachePublisherModule.forRoot({ auth: 'none' });
 * // Once the application has started and its data is ready:
 * app.get(CachePublisher).open(epoch);
 * ```
 */
@Module({})
export class CachePublisherModule {
  /**
   * Registers the module. With `isGlobal: true`, `CachePublisher` is available in all modules. Invalid options make the
   * application fail to start with {@link CacheOptionsError}.
   */
  static forRoot(options: CachePublisherOptions & { readonly isGlobal?: boolean }): DynamicModule {
    return CachePublisherModule.forRootAsync({ useFactory: () => options, isGlobal: options.isGlobal ?? false });
  }

  /** Like `forRoot`, but takes the options from a factory, which can inject other providers. */
  static forRootAsync(options: CachePublisherAsyncOptions): DynamicModule {
    return {
      module: CachePublisherModule,
      global: options.isGlobal ?? false,
      imports: options.imports ?? [],
      controllers: [SubscribersController],
      providers: [
        {
          provide: OPTIONS,
          inject: options.inject ?? [],
          useFactory: options.useFactory as FactoryProvider['useFactory'],
        },
        { provide: PUBLISHER_CONFIG, inject: [OPTIONS], useFactory: parsePublisherOptions },
        { provide: CALL_AUTHENTICATION, inject: [PUBLISHER_CONFIG], useFactory: ({ auth }: PublisherConfig) => auth },
        { provide: PARTS, inject: [PUBLISHER_CONFIG], useFactory: createParts },
        { provide: CachePublisher, inject: [PARTS], useFactory: (parts: PublisherParts) => new CachePublisher(parts) },
        { provide: PublisherMetrics, inject: [PARTS, CachePublisher], useFactory: createMetrics },
        CallAuthGuard,
      ],
      exports: [CachePublisher],
    };
  }
}

function createParts(config: PublisherConfig): PublisherParts {
  const { auth, connectionsPerSubscriber, deliveryTimeoutMs, metrics } = config;
  const openCaller = ({ id, callbackUrl }: { id: string; callbackUrl: string }) => {
    const http = new PoolCaller({ baseUrl: callbackUrl, receiver: id, connections: connectionsPerSubscriber, auth });
    return config.openCaller?.({ id, callbackUrl }, http) ?? http;
  };
  return {
    config,
    scheduler: systemScheduler,
    calls: new SubscriberCalls(openCaller, deliveryTimeoutMs),
    counters: new PublisherCounters(metrics),
  };
}

function createMetrics({ config, counters }: PublisherParts, publisher: CachePublisher): PublisherMetrics {
  return new PublisherMetrics(config.metrics, counters, () => publisher.stats());
}

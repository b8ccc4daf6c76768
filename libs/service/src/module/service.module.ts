import { type DynamicModule, type FactoryProvider, Global, Module } from '@nestjs/common';
import { collectDefaultMetrics, Registry } from 'prom-client';

import { HmacAuthenticator } from '../auth/hmac-authenticator.js';
import { authenticatorOf } from '../auth/process-authenticator.js';
import { HealthController } from '../health/health.controller.js';
import { Readiness } from '../health/readiness.js';
import { JsonLogger } from '../log/json-logger.js';
import { METRICS_REGISTRY, MetricsController } from '../metrics/metrics.controller.js';
import { ReadinessMetrics } from '../metrics/readiness-metrics.js';

import { BeforeShutdown } from './before-shutdown.js';
import { SERVICE_SETTINGS, type ServiceSettings } from './service-settings.js';

/** A factory of the `ServiceSettings`, usually from the application's configuration. */
export type ServiceModuleOptions = Pick<FactoryProvider<ServiceSettings>, 'inject' | 'useFactory'>;

/**
 * Provides the singletons of every store process: `JsonLogger`, `HmacAuthenticator`, `Readiness`, `BeforeShutdown` and
 * the `METRICS_REGISTRY`. Serves `/health/live`, `/health/ready` and `/metrics`. The module is global.
 */
@Global()
@Module({
  controllers: [HealthController, MetricsController],
  providers: [
    {
      provide: JsonLogger,
      inject: [SERVICE_SETTINGS],
      useFactory: ({ logLevel, nodeId }: ServiceSettings) => new JsonLogger({ level: logLevel, worker: nodeId }),
    },
    { provide: HmacAuthenticator, inject: [SERVICE_SETTINGS, JsonLogger], useFactory: authenticatorOf },
    { provide: METRICS_REGISTRY, useFactory: createRegistry },
    Readiness,
    ReadinessMetrics,
    BeforeShutdown,
  ],
  exports: [JsonLogger, HmacAuthenticator, METRICS_REGISTRY, Readiness, BeforeShutdown],
})
export class ServiceModule {
  static forRootAsync(options: ServiceModuleOptions): DynamicModule {
    return {
      module: ServiceModule,
      providers: [{ provide: SERVICE_SETTINGS, ...options }],
      exports: [SERVICE_SETTINGS],
    };
  }
}

/** Each application has its own registry, so that a test can start several in one process. */
function createRegistry(): Registry {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry });
  return registry;
}

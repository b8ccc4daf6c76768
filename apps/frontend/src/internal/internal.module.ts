import { type DynamicModule, type INestApplicationContext, Module } from '@nestjs/common';
import { CacheInvalidationModule, CoherentCache } from '@quorumkit/cache';
import { IncomingCallsModule } from '@toystore/cluster';
import {
  BeforeShutdown,
  HealthController,
  HmacAuthenticator,
  HttpPipelineModule,
  JsonLogger,
  Readiness,
  SERVICE_SETTINGS,
} from '@toystore/service';
import { PRODUCT_CACHE } from '../cache/product-cache.module.js';
import { frontendConfig } from '../config/frontend.config.js';
import { CurrencyService } from '../store/currency.service.js';
import { SettingsController } from './settings.controller.js';

/** The providers that the frontend's public and internal Nest applications share. */
const shared = [
  SERVICE_SETTINGS,
  JsonLogger,
  HmacAuthenticator,
  Readiness,
  BeforeShutdown,
  frontendConfig.KEY,
  CurrencyService,
];

/** Invalidations are the only DELETE routes of the internal port. */
const isAcceptedInvalidation = (method: string, status: number): boolean => method === 'DELETE' && status === 204;

/**
 * The root module of the frontend's internal port. It serves the catalog's `DELETE /cache/…`, the settings for
 * `lab status`, and the health routes for probes that cannot use the public port.
 */
@Module({
  imports: [
    HttpPipelineModule.forRoot({ kind: 'internal', logsAtInfo: isAcceptedInvalidation }),
    IncomingCallsModule,
    CacheInvalidationModule.forRootAsync({
      inject: [CoherentCache, HmacAuthenticator],
      useFactory: (cache: CoherentCache, authenticator: HmacAuthenticator) => ({ cache, auth: authenticator.calling }),
    }),
  ],
  controllers: [HealthController, SettingsController],
})
export class InternalModule {
  /** Each Nest application has its own container, so the shared providers are taken from the public one. */
  static alongside(publicApp: INestApplicationContext): DynamicModule {
    return {
      module: InternalModule,
      global: true,
      providers: [
        ...shared.map((token) => ({ provide: token, useValue: publicApp.get<unknown>(token) })),
        { provide: CoherentCache, useValue: publicApp.get<CoherentCache>(PRODUCT_CACHE) },
      ],
      exports: [...shared, CoherentCache],
    };
  }
}

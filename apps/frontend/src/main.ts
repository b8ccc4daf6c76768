import { NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { traceRequests } from '@toystore/cluster';
import { runService, ServiceAdapter, serviceAppOptions, type ServiceRun } from '@toystore/service';
import { AppModule } from './app.module.js';
import { CacheLease } from './cache/cache-lease.js';
import { type FrontendConfig, frontendConfig } from './config/frontend.config.js';
import { ApiDocument } from './docs/api-document.js';
import { InternalModule } from './internal/internal.module.js';
import { compressLists } from './products/compressed-lists.js';

/** Two Nest applications share this process: a public one, and an internal one that receives cache invalidations. */
async function bootstrap(service: ServiceRun): Promise<void> {
  const app = await NestFactory.create<NestFastifyApplication>(
    AppModule,
    new ServiceAdapter('public'),
    serviceAppOptions,
  );
  await compressLists(app);
  traceRequests(app.getHttpServer());
  app.get(ApiDocument).attach(app);

  const internalApp = await NestFactory.create<NestFastifyApplication>(
    InternalModule.alongside(app),
    new ServiceAdapter('internal'),
    serviceAppOptions,
  );

  service.attach(app);
  const { host, port, internalHost, internalPort, callbackUrl, catalogMembers } = app.get<FrontendConfig>(
    frontendConfig.KEY,
  );
  // Open the internal port first, because the catalog sends invalidations to it as soon as the cache has a lease.
  const internalUrl = await service.listen(internalApp, {
    host: internalHost,
    port: internalPort,
    hostVariable: 'INTERNAL_HOST',
    advertisedUrl: callbackUrl,
    callers: catalogMembers,
  });
  app.get(CacheLease).start(callbackUrl ?? internalUrl);
  await service.listen(app, { host, port });
}

// Reports a failed start, and shuts the applications down gracefully on SIGTERM and SIGINT.
void runService(bootstrap);

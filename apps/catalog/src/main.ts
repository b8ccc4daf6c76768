import { NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { runService, ServiceAdapter, serviceAppOptions, type ServiceRun } from '@toystore/service';
import { AppModule } from './app.module.js';
import { type CatalogConfig, catalogConfig } from './config/catalog.config.js';
import { StockLifecycle } from './stock/stock-lifecycle.js';

async function bootstrap(service: ServiceRun): Promise<void> {
  const app = await NestFactory.create<NestFastifyApplication>(
    AppModule,
    new ServiceAdapter('internal'),
    serviceAppOptions,
  );
  service.attach(app);
  const { host, port, nodeId, members } = app.get<CatalogConfig>(catalogConfig.KEY);
  const advertisedUrl = members.find(({ id }) => id === nodeId)?.url;
  await service.listen(app, { host, port, advertisedUrl, callers: members });
  // A leader is elected only after the catalog listens, and it then loads the toy list. Wait for that, so that an
  // unusable list fails the start.
  await app.get(StockLifecycle).untilLoaded();
}

// Reports a failed start, and shuts the application down gracefully on SIGTERM and SIGINT.
void runService(bootstrap);

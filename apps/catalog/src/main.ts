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
  const { host, port } = app.get<CatalogConfig>(catalogConfig.KEY);
  await service.listen(app, { host, port });
  // The catalog is elected only once it listens. An unusable toy list is found then, and fails the start.
  await app.get(StockLifecycle).untilLoaded();
}

// Reports a failed start, and shuts the application down gracefully on SIGTERM and SIGINT.
void runService(bootstrap);

import { NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { runService, ServiceAdapter, serviceAppOptions, type ServiceRun } from '@toystore/service';
import { AppModule } from './app.module.js';
import { type OrderConfig, orderConfig } from './config/order.config.js';
import { LostOrdersCheck } from './projection/lost-orders-check.js';

async function bootstrap(service: ServiceRun): Promise<void> {
  const app = await NestFactory.create<NestFastifyApplication>(
    AppModule,
    new ServiceAdapter('internal'),
    serviceAppOptions,
  );
  service.attach(app);
  const { host, port, nodeId, members } = app.get<OrderConfig>(orderConfig.KEY);
  const advertisedUrl = members.find(({ id }) => id === nodeId)?.url;
  await service.listen(app, { host, port, advertisedUrl, callers: members });
  await app.get(LostOrdersCheck).passed();
}

// Reports a failed start, and shuts the application down gracefully on SIGTERM and SIGINT.
void runService(bootstrap);

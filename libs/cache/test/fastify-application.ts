import { afterEach } from '@jest/globals';
import type { ModuleMetadata, NestApplicationOptions } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';

interface FastifyOptions extends NestApplicationOptions {
  /** Runs before the application is initialized. */
  readonly prepare?: ((app: NestFastifyApplication) => unknown) | undefined;
}

const running: NestFastifyApplication[] = [];

afterEach(async () => {
  for (const app of running.splice(0)) await app.close();
});

/** Starts an application that serves `inject()`. It is closed after the test, even if its startup fails. */
export async function startFastify(
  metadata: ModuleMetadata,
  { prepare, ...options }: FastifyOptions = {},
): Promise<NestFastifyApplication> {
  const root = { module: class AppModule {}, ...metadata };
  const settings: NestApplicationOptions = { logger: false, abortOnError: false, ...options };
  const app = await NestFactory.create<NestFastifyApplication>(root, new FastifyAdapter(), settings);
  running.push(app);
  prepare?.(app);
  await app.init();
  await app.getHttpAdapter().getInstance().ready();
  return app;
}

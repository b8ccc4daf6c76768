import type { CanActivate, DynamicModule, Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { setting } from '../harness/settings.js';

/** Starts the application on the platform that `PLATFORM` names, prints its port, and exits with the parent process. */
export async function serve(module: Type | DynamicModule, guards: readonly CanActivate[]): Promise<void> {
  const app = await (setting('PLATFORM') === 'Fastify'
    ? NestFactory.create(module, new FastifyAdapter(), { logger: ['error'] })
    : NestFactory.create(module, { logger: ['error'] }));
  app.useGlobalGuards(...guards);
  await app.listen(0, '127.0.0.1');
  process.stdout.write(`${new URL(await app.getUrl()).port}\n`);
  process.on('disconnect', () => process.exit(0));
}

import type { Server } from 'node:http';

import type { INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { polling, type Until } from '@toystore/harness';

import { CacheInvalidationModule, CoherentCache } from '../../src/index.js';
import { shopModule, Toys } from './application.js';
import type { Setup } from './modes.js';
import type { Reader } from './readers.js';

export const platforms = ['Express', 'Fastify'] as const;
export type Platform = (typeof platforms)[number];

export interface Instance {
  readonly port: number;
  readonly toys: Toys;
  readonly cache: CoherentCache;
}

export const hasLease = ({ cache }: Instance): boolean => cache.explain('leases/any').leaseInForce;

export const until: Until = polling({ limitMs: 60_000, everyMs: 5 });

/** Starts the instances of a mode, and stops them after `use`. */
export async function withInstances<T>(
  setup: Setup,
  platform: Platform,
  readers: readonly Reader[],
  use: (instances: readonly Instance[]) => Promise<T>,
): Promise<T> {
  const options = { logger: false, abortOnError: false, forceCloseConnections: true } as const;
  const apps: INestApplication[] = [];
  const instances: Instance[] = [];
  const listen = (app: INestApplication, port: number): Promise<unknown> => {
    apps.unshift(app);
    // A server that closes an idle connection could reset a request that is just being sent.
    (app.getHttpServer() as Server).keepAliveTimeout = 0;
    return app.listen(port, '127.0.0.1');
  };
  try {
    for (const each of setup.instances) {
      const adapter = platform === 'Express' ? new ExpressAdapter() : new FastifyAdapter();
      const app = await NestFactory.create(shopModule(readers, setup.data, each), adapter, options);
      const cache = app.get(CoherentCache);
      const invalidation = CacheInvalidationModule.forRoot({ cache, auth: 'none' });
      await listen(await NestFactory.create(invalidation, { ...options, rawBody: true }), each.invalidationPort);
      await listen(app, each.port);
      instances.push({ port: each.port, toys: app.get(Toys), cache });
    }
    await until(() => instances.every(hasLease));
    const result = await use(instances);
    await Promise.all(instances.map(({ cache }) => cache.acknowledged()));
    return result;
  } finally {
    await Promise.all(apps.map((app) => app.close()));
    await setup.close?.();
  }
}

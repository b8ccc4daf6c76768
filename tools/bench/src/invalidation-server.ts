import 'reflect-metadata';

import { createServer, type RequestListener } from 'node:http';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { CacheInvalidationModule, createRawInvalidation } from '@quorumkit/cache';
import { createTestingCache } from '@quorumkit/cache/testing';
import { HmacAuthenticator } from '@toystore/service';

/**
 * A benchmark process with one cache and the routes that receive its invalidations. The sender signs its calls with
 * `CLUSTER_SECRET` for the id `RECEIVER`. With `WAY=raw`, DELETEs bypass Nest's pipeline. The cache starts with
 * `ENTRIES` entries from `products/p1` on, so that each DELETE evicts one. Prints its port and runs until stopped.
 */
const entries = Number(process.env['ENTRIES'] ?? 1);
const authenticator = new HmacAuthenticator({
  self: process.env['RECEIVER'] ?? 'cache',
  secret: process.env['CLUSTER_SECRET'] ?? '',
});
const auth = {
  sign: (call: Parameters<HmacAuthenticator['sign']>[0]) => authenticator.sign(call),
  verify: (call: Parameters<HmacAuthenticator['verify']>[0]) => void authenticator.verify(call),
};
const cache = createTestingCache({ name: 'frontend', auth, capacity: entries });
for (let number = 1; number <= entries; number += 1)
  await cache.fetch(`products/p${number}`, async () => ({ value: { name: 'tux' }, epoch: 1, sequence: 0 }));
const isRaw = process.env['WAY'] === 'raw';
const serveDelete = createRawInvalidation(cache, { verify: auth.verify });
const app = await NestFactory.create<NestFastifyApplication>(
  CacheInvalidationModule.forRoot({ cache, auth }),
  new FastifyAdapter({
    serverFactory: (handler: RequestListener) =>
      createServer((request, response) => {
        if (!isRaw || !serveDelete(request, response)) handler(request, response);
      }),
  }),
  { rawBody: true, logger: ['error', 'warn'] },
);
await app.listen(0, '127.0.0.1');
process.stdout.write(`${new URL(await app.getUrl()).port}\n`);
process.on('disconnect', () => process.exit(0));

// A server whose cache tracks writes to the tables in `TABLES`, or to all. Prints its port and runs until stopped.
// `GET /<seconds>` runs hits of `cache.wrap` for that long. Each waits for one poll of the change log (a barrier).
import 'reflect-metadata';

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { NestFactory } from '@nestjs/core';
import { CoherentCache, CoherentCacheModule } from '@quorumkit/cache';
import { followPostgres } from '@quorumkit/cache/postgres';
import pg from 'pg';
import { setting } from '../settings.js';
import { meanMicros } from './mean-micros.js';

export interface BarrierRound {
  readonly micros: number;
  readonly calls: number;
  readonly misses: number;
}

const url = setting('DATABASE_URL');
const database = followPostgres(url, { tables: process.env['TABLES']?.split(',') ?? 'all', install: true });
const app = await NestFactory.createApplicationContext(CoherentCacheModule.forRoot({ database }), {
  logger: ['error'],
});
const cache = app.get(CoherentCache);
const pool = new pg.Pool({ connectionString: url });

async function timeBarriers(seconds: number): Promise<BarrierRound> {
  let calls = 0;
  let misses = 0;
  const load = async (): Promise<unknown> => {
    misses += 1;
    return (await pool.query('select value from counters_0 where id = 0')).rows;
  };
  const micros = await meanMicros(seconds, () => {
    calls += 1;
    return cache.wrap('counters/0', load, { tables: [] });
  });
  return { micros, calls, misses };
}

// Use a plain HTTP server. The cache polls PostgreSQL's change log once per Nest request, so in a Nest route all the
// measured cache hits would share one poll.
const server = createServer(async (request, response) => {
  response.end(JSON.stringify(await timeBarriers(Number(request.url?.slice(1)))));
});
await once(server.listen(0, '127.0.0.1'), 'listening');
process.stdout.write(`${(server.address() as AddressInfo).port}\n`);
process.on('disconnect', () => process.exit(0));

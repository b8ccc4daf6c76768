import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';

import type { DynamicModule, INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { LeaderModule } from '@quorumkit/leader';
import { freePort } from '@quorumkit/leader/testing';
import pg from 'pg';

import {
  type CacheKey,
  CacheInvalidationModule,
  CachePublisher,
  CachePublisherModule,
  CoherentCache,
  CoherentCacheModule,
  type Version,
} from '../../src/index.js';
import { acrossInstances } from '../../src/leader/index.js';
import { followPostgres } from '../../src/postgres/index.js';

/** The data of one application, which is a revision for each key, and the way in which its cache learns of writes. */
export interface Source {
  readonly imports: DynamicModule[];
  /** Whether the cache binds its interceptor automatically. */
  readonly bindsItself?: boolean;
  connect?(cache: CoherentCache): Promise<void>;
  read(key: string): Promise<{ readonly revision: number; readonly version?: Version }>;
  /** Increases the key's revision, and resolves when the write has been acknowledged. */
  write(key: string, app: INestApplication): Promise<unknown>;
  close?(): Promise<unknown>;
}

export type OpenSource = (databaseUrl: string) => Promise<Source>;

const common = { metrics: false, isGlobal: true, streamBytesMax: 400 } as const;

export function withoutCache(): Source {
  const revisions = new Map<string, number>();
  return {
    imports: [],
    // Waiting for a turn of the event loop lets concurrent requests share a load.
    read: (key) => setImmediate({ revision: revisions.get(key) ?? 0 }),
    write: async (key) => revisions.set(key, (revisions.get(key) ?? 0) + 1),
  };
}

function mutating(imports: DynamicModule[]): Source {
  const data = withoutCache();
  return { ...data, imports, write: (key, app) => app.get(CoherentCache).mutate(key, () => data.write(key, app)) };
}

export const modes: Readonly<Record<string, OpenSource>> = {
  default: async () => mutating([CoherentCacheModule.forRoot({ ...common, instances: 'one' })]),

  acrossInstances: async () => {
    // The packed previous release, on which these applications also run, does not contain `LeaderTestingModule`.
    const dataDir = await mkdtemp(join(tmpdir(), 'cache-group-'));
    const members = [{ id: 'shop', url: `http://127.0.0.1:${await freePort()}`, priority: 1 }];
    const source = mutating([
      CoherentCacheModule.forRoot({ ...common, instances: acrossInstances() }),
      LeaderModule.forRoot({
        isGlobal: true,
        metrics: false,
        nodeId: 'shop',
        members,
        dataDir,
        auth: 'none',
        serveFrom: 'bootstrap',
      }),
    ]);
    return { ...source, close: () => rm(dataDir, { recursive: true }) };
  },

  subscriber: async () => {
    const owner = await NestFactory.create(CachePublisherModule.forRoot({ auth: 'none', metrics: false }), {
      logger: false,
    });
    await owner.listen(0, '127.0.0.1');
    const publisher = owner.get(CachePublisher);
    publisher.open(1, { graceMs: 0 });
    const port = await freePort();
    const subscription = {
      subscriberId: 'shop',
      origin: { url: await owner.getUrl(), receiver: 'owner' },
      callbackUrl: `http://127.0.0.1:${port}`,
      auth: 'none',
    } as const;
    const revisions = new Map<string, number>();
    let sequence = 0;
    let callbacks: INestApplication | undefined;
    return {
      imports: [CoherentCacheModule.forRoot({ ...common, ...subscription })],
      connect: async (cache) => {
        const module = CacheInvalidationModule.forRoot({ cache, auth: 'none' });
        callbacks = await NestFactory.create(module, { rawBody: true, logger: false, forceCloseConnections: true });
        await callbacks.listen(port, '127.0.0.1');
      },
      read: (key) => setImmediate({ revision: revisions.get(key) ?? 0, version: { epoch: 1, sequence } }),
      write: (key) =>
        publisher.mutate(key as CacheKey, () => ({
          sequence: ++sequence,
          result: revisions.set(key, (revisions.get(key) ?? 0) + 1),
        })),
      close: () => Promise.all([owner.close(), callbacks?.close()]),
    };
  },

  followPostgres: async (databaseUrl) => {
    const pool = new pg.Pool({ connectionString: databaseUrl });
    await pool.query('create table if not exists writes (key text); delete from writes');
    const database = followPostgres(databaseUrl, { tables: 'all', install: true });
    const count = 'select count(*)::int as revision from writes where key = $1';
    return {
      imports: [CoherentCacheModule.forRoot({ ...common, database })],
      bindsItself: true,
      read: async (key) => (await pool.query<{ revision: number }>(count, [key])).rows[0] as { revision: number },
      write: (key) => pool.query('insert into writes values ($1)', [key]),
      close: () => pool.end(),
    };
  },
};

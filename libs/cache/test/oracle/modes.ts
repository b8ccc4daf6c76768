import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';

import type { DynamicModule } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { LeaderModule } from '@quorumkit/leader';
import { freePort } from '@quorumkit/leader/testing';
import pg from 'pg';

import {
  type CacheKey,
  CachePublisher,
  CachePublisherModule,
  CoherentCacheModule,
  type Version,
} from '../../src/index.js';
import { acrossInstances } from '../../src/leader/index.js';
import { followPostgres } from '../../src/postgres/index.js';
import { readers } from './readers.js';
import type { Row } from './row.js';

/** Stores the revision of each row. */
export interface Data {
  read(row: Row): Promise<number>;
  /** Increases the revision, and returns it. An owner also invalidates the key. */
  update(row: Row, key: string): Promise<number>;
  version?(): Version;
}

export interface Ports {
  readonly port: number;
  readonly invalidationPort: number;
}

export interface Setup {
  readonly data: Data;
  readonly instances: readonly (Ports & { readonly imports: DynamicModule[] })[];
  close?(): Promise<unknown>;
}

/** Longer than any run, so that no timeout fails a request, and no expiry hides a stale entry. */
export const neverMs = 600_000;
const common = { metrics: false, isGlobal: true, capacity: 100_000, ttlMs: neverMs, maxTtlMs: neverMs } as const;

const freePorts = async (): Promise<Ports> => ({ port: await freePort(), invalidationPort: await freePort() });

function inMemory(): Data {
  const revisions = new Map<Row, number>();
  return {
    read: (row) => setImmediate(revisions.get(row) ?? 0),
    update: async (row) => revisions.set(row, (revisions.get(row) ?? 0) + 1).get(row) as number,
  };
}

export const modes = {
  default: async (options) => ({
    data: inMemory(),
    instances: [
      { ...(await freePorts()), imports: [CoherentCacheModule.forRoot({ instances: 'one', ...common, ...options })] },
    ],
  }),

  acrossInstances: async (options) => {
    const folder = await mkdtemp(join(tmpdir(), 'cache-oracle-'));
    const all = [await freePorts(), await freePorts(), await freePorts()];
    const members = all.map(({ port }, at) => ({ id: `m${at}`, url: `http://127.0.0.1:${port}`, priority: 3 - at }));
    const group = { isGlobal: true, metrics: false, auth: 'none', members } as const;
    const limits = { waitMs: neverMs, changeMs: neverMs };
    return {
      data: inMemory(),
      instances: all.map((ports, at) => ({
        ...ports,
        imports: [
          CoherentCacheModule.forRoot({ ...common, ...options, instances: acrossInstances(limits) }),
          LeaderModule.forRoot({ ...group, nodeId: `m${at}`, dataDir: join(folder, `m${at}`) }),
        ],
      })),
      close: () => rm(folder, { recursive: true }),
    };
  },

  subscriber: async (options) => {
    const module = CachePublisherModule.forRoot({ auth: 'none', metrics: false });
    const owner = await NestFactory.create(module, { logger: false });
    await owner.listen(0, '127.0.0.1');
    const publisher = owner.get(CachePublisher);
    publisher.open(1, { graceMs: 0 });
    const ports = await freePorts();
    const subscription = {
      subscriberId: 'shop',
      origin: { url: await owner.getUrl(), receiver: 'owner' },
      callbackUrl: `http://127.0.0.1:${ports.invalidationPort}`,
      auth: 'none',
    } as const;
    const { read, update } = inMemory();
    let sequence = 0;
    return {
      data: {
        read,
        update: async (row, key) => {
          await publisher.mutate(key as CacheKey, () => ({ sequence: ++sequence, result: update(row, key) }));
          return read(row);
        },
        version: () => ({ epoch: 1, sequence }),
      },
      instances: [{ ...ports, imports: [CoherentCacheModule.forRoot({ ...common, ...options, ...subscription })] }],
      close: () => owner.close(),
    };
  },

  followPostgres: async (options, databaseUrl) => {
    const pool = new pg.Pool({ connectionString: databaseUrl });
    await pool.query(readers.map(({ collection }) => `create table if not exists ${collection} (id int);`).join(''));
    const database = followPostgres(databaseUrl, { tables: 'all', install: true });
    const read = async ({ reader, number }: Row): Promise<number> =>
      (await pool.query(`select id from ${reader.collection} where id = $1`, [number])).rows.length;
    return {
      data: {
        read,
        update: (row) =>
          pool.query(`insert into ${row.reader.collection} values ($1)`, [row.number]).then(() => read(row)),
      },
      instances: [
        { ...(await freePorts()), imports: [CoherentCacheModule.forRoot({ ...common, ...options, database })] },
      ],
      close: () => pool.end(),
    };
  },
} satisfies Record<string, (options: { readonly fillTimeoutMs: number }, databaseUrl: string) => Promise<Setup>>;

export type Mode = keyof typeof modes;

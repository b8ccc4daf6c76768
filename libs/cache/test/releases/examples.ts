// Examples from the manual, which run on the previous release and on the current code.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

import { ServiceUnavailableException, type INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { LeaderModule } from '@quorumkit/leader';
import { postgres } from '@quorumkit/leader/postgres';
import { freePort } from '@quorumkit/leader/testing';
import pg from 'pg';

import {
  cacheGroup,
  CacheInterceptor,
  CacheInvalidationModule,
  CachePublisher,
  CachePublisherModule,
  wholeCollection,
  type CacheKey,
} from '../../src/index.js';
import { acrossInstances } from '../../src/leader/index.js';
import { followPostgres, installSql } from '../../src/postgres/index.js';
import { perUserOrVisitor } from '../examples/optional-login.js';
import type { Script, Session } from './session.js';
import { connect, openShop, type ShopOptions } from './shop.js';

const clients: readonly Record<string, string>[] = [
  {},
  { 'accept-language': 'de' },
  { cookie: 'session=1' },
  { authorization: 'north ann' },
  { authorization: 'north bob' },
  { authorization: 'south ann' },
];

/** Lets every client browse before and after the write. */
async function browseAround(session: Session, write: () => unknown): Promise<void> {
  const browse = async (): Promise<void> => {
    for (const headers of clients) await session.browse('toys/tux', headers);
    await session.browse('toys?page=2');
  };
  await browse();
  await write();
  await browse();
}

function mutating(options: ShopOptions, keys: CacheKey[] = ['toys/tux', 'toys/index']): Script {
  return async (session) => {
    const shop = await openShop(session, options);
    await browseAround(session, () => shop.cache.mutate(keys, () => shop.price++));
  };
}

/** Runs a program of `../examples` unmodified, and returns the first application that it creates. */
async function runProgram(session: Session, name: string): Promise<INestApplication> {
  const apps: INestApplication[] = [];
  const { create } = NestFactory;
  NestFactory.create = (async (...given: Parameters<typeof create>) => {
    const app = await create.apply(NestFactory, given);
    session.defer(() => app.close());
    apps.push(app);
    return app;
  }) as typeof create;
  await import(`../examples/${name}.js?${randomUUID()}`).finally(() => (NestFactory.create = create));
  return apps[0] as INestApplication;
}

/** Runs complete programs. The first receives the writes, and the last has the cache. */
function programs(writerName: string, readerName?: string): Script {
  return async (session) => {
    for (const name of ['PORT', 'INTERNAL_PORT', 'OWNER_PORT']) process.env[name] = String(await freePort());
    const writer = await runProgram(session, writerName);
    const reader = readerName === undefined ? writer : await runProgram(session, readerName);
    const setPrice = async (price: number): Promise<{ status: number; body: string }> => {
      const response = await fetch(`${await writer.getUrl()}/toys/tux`, {
        method: 'PUT',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ price }),
      });
      return { status: response.status, body: await response.text() };
    };
    await setPrice(11); // An owner's first write waits for the leases of its previous run.
    await connect(session, reader);
    await browseAround(session, async () => session.observe('PUT /toys/tux', await setPrice(12)));
  };
}

/** To compare another application, add a script here. */
export const examples: Readonly<Record<string, Script>> = {
  'quick start': programs('own-data'),
  'owner and reader': programs('owner', 'reader'),
  'default keys': mutating({}),
  'key option': mutating({ cached: { key: ({ name = 'index' }) => `toys/${name}` } }),
  wholeCollection: mutating({}, [wholeCollection('toys')]),
  groups: mutating({ cached: { groups: ['prices'] } }, [cacheGroup('prices')]),
  dependsOn: mutating({ read: ({ cache, price }) => (cache.dependsOn('maker-7'), { price }) }, [cacheGroup('maker-7')]),
  wrap: mutating(
    { read: ({ cache, price }) => cache.wrap('makers/7', async () => ({ price }), { keep: { ttlMs: 10_000 } }) },
    ['makers/7', wholeCollection('toys')],
  ),
  public: mutating({ cached: { public: true }, read: ({ price }) => ({ price }) }),
  private: mutating({ cached: { scope: 'private', user: (request) => request.user?.id } }),
  'optional login': mutating({ cached: perUserOrVisitor }),
  tenants: mutating({
    cached: { scope: 'private', user: ({ user }) => user?.tenantId && user.sub && `${user.tenantId} ${user.sub}` },
  }),
  ignoreHeaders: mutating({ cached: { ignoreHeaders: ['accept-language', 'x-vercel-ip-*'] } }),
  'expiry options': mutating({ cached: { ttlMs: 10_000, staleWhileRevalidateMs: 30_000, staleIfErrorMs: 3_600_000 } }),

  staleIfErrorMs: async (session) => {
    const shop = await openShop(session, {
      cached: { ttlMs: 1, staleIfErrorMs: 3_600_000 },
      read: ({ price }) => (price === 10 ? { price } : Promise.reject(new ServiceUnavailableException())),
    });
    await session.visit({ method: 'GET', path: 'toys/tux', headers: {}, condition: undefined });
    shop.price++;
    await sleep(20);
    await session.browse('toys/tux');
  },

  'nested mutate': async (session) => {
    const shop = await openShop(session);
    await browseAround(session, () =>
      shop.cache.mutate([], () => shop.cache.mutate(wholeCollection('toys'), () => shop.price++)),
    );
  },

  'an inner interceptor that sets request.startTime': mutating({
    module: { instances: 'one', ignoreLocals: ['request.startTime'] },
    interceptors: [
      { intercept: (_, next) => next.handle() },
      CacheInterceptor,
      {
        intercept: (context, next) => {
          context.switchToHttp().getRequest().startTime = Date.now();
          return next.handle();
        },
      },
    ],
  }),

  'invalidating over HTTP': async (session) => {
    const shop = await openShop(session);
    const internal = await NestFactory.create(CacheInvalidationModule.forRoot({ cache: shop.cache, auth: 'none' }));
    session.defer(() => internal.close());
    await internal.listen(0, '127.0.0.1');
    await browseAround(session, async () => {
      shop.price++;
      const response = await fetch(`${await internal.getUrl()}/cache/toys/tux`, { method: 'DELETE' });
      session.observe('DELETE', { status: response.status, body: await response.text() });
    });
  },

  verify: async (session) => {
    const mismatches: string[] = [];
    const shop = await openShop(session, {
      module: {
        instances: 'one',
        verify: 1,
        onMismatch: ({ key, path }) => void mismatches.push(`${key} is stale at ${path}`),
      },
    });
    const visit = { method: 'GET', path: 'toys/tux', headers: {}, condition: undefined } as const;
    await session.visit(visit);
    shop.price++;
    await session.visit(visit);
    while (mismatches.length === 0) await sleep(5);
    session.observe('onMismatch', { mismatches });
  },

  'lease record': async (session) => {
    const owner = await NestFactory.create(CachePublisherModule.forRoot({ auth: 'none' }));
    session.defer(() => owner.close());
    await owner.listen(0, '127.0.0.1');
    session.connect(await owner.getUrl());
    const [publisher, log] = [owner.get(CachePublisher), new Array<number>()];
    await publisher.openRecorded(
      1,
      { read: () => log.at(-1), write: async (leaseMs) => void log.push(leaseMs) },
      { unrecordedMs: 0 },
    );
    const { version } = await publisher.mutate('toys/tux', () => ({ sequence: 1, result: undefined }));
    session.observe('mutate', { version, log });
  },
};

export const raisePrices = 'update toys set price = price + 1';

export async function openDatabase(
  session: Session,
  url: string,
): Promise<{ client: pg.Client; read(): Promise<unknown> }> {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  session.defer(() => client.end());
  await client.query("drop table if exists toys; create table toys as select 'tux' as name, 10 as price");
  return { client, read: async () => (await client.query('select name, price from toys')).rows };
}

function following({ install, ...options }: ShopOptions & { readonly install: boolean }): Script {
  return async (session, url) => {
    const { client, read } = await openDatabase(session, url);
    if (!install) await client.query(installSql({ tables: 'all' }));
    const database = followPostgres(url, { tables: 'all', install });
    await openShop(session, { module: { database }, interceptors: [], read, ...options });
    await browseAround(session, () => client.query(raisePrices));
  };
}

export const databaseExamples: Readonly<Record<string, Script>> = {
  followPostgres: following({ install: true }),
  'installSql and declared tables': following({ install: false, cached: { tables: ['toys'] } }),

  acrossInstances: async (session, url) => {
    const { client, read } = await openDatabase(session, url);
    const imports = [LeaderModule.forRoot({ engine: postgres(url), auth: 'none' })];
    const { cache } = await openShop(session, { module: { instances: acrossInstances() }, imports, read });
    await browseAround(session, () => cache.mutate('toys/tux', () => client.query(raisePrices)));
    await browseAround(session, () => client.query(raisePrices).then(() => cache.invalidate('toys/tux')));
    await browseAround(session, () => client.query(raisePrices).then(() => cache.clear()));
  },
};

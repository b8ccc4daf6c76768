import { deepStrictEqual } from 'node:assert';
import { once } from 'node:events';
import { connect, createServer, Socket, type AddressInfo } from 'node:net';

import pg from 'pg';

import { createGate } from '@quorumkit/cache/testing';
import { selfContained, type TestBed } from '../test-bed.js';
import { expectFreshAfter, expectUncached, type Scenario } from './scenario.js';

const price = 'select price from toys where id = 1';
const name = 'select name from users';
const seen = 'select seen from sessions';

type Share = (work: () => Promise<unknown>) => () => Promise<unknown>;

const sharePromise: Share = (work) => {
  let inFlight: Promise<unknown> | undefined;
  return () => (inFlight ??= work().finally(() => (inFlight = undefined)));
};

const resolveWaiters: Share = (work) => {
  const waiters: ((value: unknown) => void)[] = [];
  return () =>
    new Promise((resolve) => {
      if (waiters.push(resolve) === 1) void work().then((value) => waiters.splice(0).forEach((each) => each(value)));
    });
};

/**
 * Tests a request that awaits a shared load which read the price before the price changed. The request receives the old
 * price, as it would without a cache, but its response must not be cached.
 */
async function expectLateJoinerNotStored(bed: TestBed, share: Share, starter: 'request' | 'timer'): Promise<void> {
  const [hasRead, hasJoined] = [createGate(), createGate()];
  const shared = share(async () => {
    const value = await bed.read(price);
    hasRead.open();
    await hasJoined.passed;
    await bed.read(seen);
    return value;
  });
  const joiner = async (): Promise<unknown> => {
    const row = await bed.read(name);
    const value = shared();
    hasJoined.open();
    return [row, await value];
  };
  const { get } = await bed.start({ routes: { starter: () => shared(), joiner } });
  const first = starter === 'request' ? get('starter') : shared();
  await hasRead.passed;
  await bed.sql('update toys set price = 11');

  await Promise.all([first, get('joiner')]);

  deepStrictEqual((await get('joiner')).value, ['Ada', 11]);
}

/** Opens a connection to an echo server, and returns a function that makes one round trip on it, as to Redis. */
async function connectToEcho(bed: TestBed): Promise<() => Promise<void>> {
  const server = createServer((peer) => peer.pipe(peer));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const waiters: (() => void)[] = [];
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1').on('data', () => waiters.shift()?.());
  bed.onClose(() => (socket.end(), server.close()));
  return () => new Promise((resolve) => (waiters.push(resolve), socket.write('.')));
}

async function inTransaction(bed: TestBed, statements: readonly string[]): Promise<void> {
  const client = await bed.pool.connect();
  for (const sql of statements) await client.query(sql);
  client.release();
}

/** Test cases in which the async context does not show which request made a query, or on which server it runs. */
export const sharingScenarios: readonly Scenario[] = [
  {
    title: 'a request joins the promise of another route after its first query',
    run: (bed) => expectLateJoinerNotStored(bed, sharePromise, 'request'),
    bugs: [['postgres/tracking/read-tracker.js', 'awaited.lender, awaited.since', 'awaited.lender']],
  },
  {
    title: 'a request joins a promise that was created outside any request',
    run: (bed) => expectLateJoinerNotStored(bed, sharePromise, 'timer'),
    bugs: [['postgres/tracking/read-tracker.js', ' || since !== undefined', '']],
  },
  {
    title: 'a request is added to the waiters of another route after its first query',
    run: (bed) => expectLateJoinerNotStored(bed, resolveWaiters, 'request'),
    bugs: [['postgres/tracking/read-tracker.js', 'current.isRunning()', 'false']],
  },
  {
    title: 'the listener of a row stream runs a query',
    async run(bed) {
      const streamed = async (): Promise<unknown> => {
        const client = await bed.pool.connect();
        const names: Promise<unknown>[] = [];
        const rows = client.query(new pg.Query(price)).on('row', () => void names.push(bed.read(name)));
        await once(rows, 'end');
        client.release();
        return Promise.all(names);
      };
      const instance = await bed.start({ routes: { streamed } });
      await instance.warm('streamed');

      deepStrictEqual(instance.cache.explain('streamed/index').database?.tables, ['public.toys', 'public.users']);
      await expectFreshAfter(instance, 'streamed', () => bed.sql(`update users set name = 'Bo'`), ['Bo']);
    },
    bugs: [['postgres/tracking/pg-driver.js', "typeof cursor?.submit === 'function'", 'false']],
  },
  {
    title: 'a route waits for another service while a worker uses another table, and still gets hits',
    async run(bed) {
      const [isWaiting, hasWorked] = [createGate(), createGate()];
      const ping = await connectToEcho(bed);
      const handler = async (): Promise<unknown> => {
        isWaiting.open();
        // The cache tracks which promises a request awaits, but cannot know this one, which predates the application.
        await hasWorked.passed;
        await Promise.all([ping(), initialized]);
        return bed.read(price);
      };
      const { get } = await bed.start({ routes: { price: handler } });
      const initialized = Promise.resolve();
      const first = get('price');
      await isWaiting.passed;
      await bed.read(seen);
      hasWorked.open();
      await first;

      await bed.read('update sessions set seen = 1');

      deepStrictEqual((await get('price')).isHit, true);
    },
    bugs: [
      ['postgres/tracking/read-tracker.js', '!this.isInSocketEvent()', 'true'],
      ['postgres/tracking/read-tracker.js', 'lender !== background || ', 'true || '],
    ],
  },
  {
    title: 'a callback of pg passes rows from outside any request to a load',
    async run(bed) {
      const [{ cache }, client] = [await bed.start(), await bed.session()];
      const isWaiting = createGate();
      let deliver: (value: unknown) => void = () => undefined;
      const loading = cache.wrap(
        'menus/1',
        async () => {
          await bed.read(name);
          return new Promise((resolve) => ((deliver = resolve), isWaiting.open()));
        },
        selfContained,
      );
      await isWaiting.passed;

      client.query(price, (_, { rows }) => deliver(rows));
      await loading;

      deepStrictEqual(cache.explain('menus/1').database?.tables, ['public.toys', 'public.users']);
    },
    bugs: [['postgres/tracking/read-tracker.js', '!this.isInDriverCallback &&', '']],
  },
  {
    title: 'a replica has the same address as the primary',
    async run(bed) {
      await bed.sql(bed.build.installSql({ tables: 'all' }));
      const { port, hostname: host } = new URL((await bed.startStandby()).url);
      const stream = (): Socket => {
        const socket = new Socket();
        return Object.assign(socket, { connect: () => Socket.prototype.connect.call(socket, { port, host } as never) });
      };
      const pool = bed.newPool({ stream });
      const instance = await bed.start({ routes: { price: () => bed.read(price, pool) } });
      await expectUncached(bed, instance, 'price', /another server .* although both have the address/);
    },
    bugs: [['postgres/dependencies.js', '|| isElsewhere', '']],
  },
  {
    title: 'a transaction calls a function and then reads',
    async run(bed) {
      await bed.sql(`create function total() returns bigint language sql as 'select sum(price) from toys'`);
      const route = (begin: string, end: string) => ({
        handler: () => inTransaction(bed, [...begin.split(';'), 'select total()', price, end]),
        tables: ['toys'],
      });
      const routes = {
        committed: route('begin', 'commit'),
        readOnly: route('begin; set transaction isolation level serializable, read only', 'rollback'),
        rolledBack: route('begin', 'rollback'),
      };
      const instance = await bed.start({ routes });

      await expectUncached(bed, instance, 'rolledBack', /called a function, which may have written/);
      for (const name of ['committed', 'readOnly']) {
        await instance.get(name);
        deepStrictEqual([name, (await instance.get(name)).isHit], [name, true]);
      }
    },
    bugs: [
      ['postgres/tracking/transactions.js', 'isCommitted = statement.commits', 'isCommitted = true'],
      ['postgres/tracking/transactions.js', '!transaction.isReadOnly', 'true'],
    ],
  },
];

import { deepStrictEqual } from 'node:assert';

import { createGate } from '@quorumkit/cache/testing';
import { startHoldingProxy } from '../holding-proxy.js';
import { selfContained, runOnce, until } from '../test-bed.js';
import { expectFreshAfter, type Scenario } from './scenario.js';

const setPrice = 'update toys set price = 11';
const price = 'select price from toys where id = 1';
/**
 * The tests write several prices. With a single write, one of the cache's background checks (its poll for writes, or
 * its schema check every second) could refresh the entry by chance and hide a bug.
 */
const prices = [11, 12, 13, 14, 15, 16, 17, 18];
const trimNow = `update quorumkit_cache.last_trim set trimmed_at = 'epoch'; select quorumkit_cache.trim_log()`;

export const barrierScenarios: readonly Scenario[] = [
  {
    title: 'a write precedes a hit on Express, or of wrap',
    async run(bed) {
      const instance = await bed.start();
      const wrap = (): Promise<unknown> => instance.cache.wrap('toys/1', () => bed.read(price), selfContained);
      for (const value of prices) {
        await wrap();
        await bed.read(`update toys set price = ${value}`);
        deepStrictEqual(await wrap(), value);
        await expectFreshAfter(instance, 'price', () => bed.read(`update toys set price = ${-value}`), -value);
      }
    },
    bugs: [['modes/database-reads.js', 'database.barrier(given.since, given.terms.maxStalenessMs)', 'true']],
  },
  {
    title: 'a write precedes a hit on a path that the cache does not recognize on arrival',
    async run(bed) {
      const instance = await bed.start({ platform: 'fastify' });
      // No poll precedes the guards for a percent-encoded path, so the lookup itself must wait for one.
      for (const value of prices)
        await expectFreshAfter(instance, 'pric%65', () => bed.read(`update toys set price = ${value}`), value);
    },
    bugs: [['modes/database-reads.js', 'database.barrier(given.since, given.terms.maxStalenessMs)', 'true']],
  },
  {
    title: 'get is called, which cannot wait for a poll',
    async run(bed) {
      const { cache } = await bed.start();
      await cache.wrap('toys/1', () => bed.read(price), selfContained);
      deepStrictEqual([cache.explain('toys/1').held, cache.get('toys/1')], ['value', undefined]);
    },
    bugs: [['serving/direct-read.js', '|| mode.needsConfirmation(entry)', '']],
  },
  {
    title: 'a transaction commits after one with a higher id',
    async run(bed) {
      const [instance, early] = [await bed.start(), await bed.session()];
      await early.query(`begin; ${setPrice}`);
      await bed.sql('update sessions set seen = 1');
      await expectFreshAfter(instance, 'price', () => early.query('commit'), 11);
    },
    bugs: [['postgres/sql/change-log.js', 'xid = any(array(select pg_snapshot_xip(previous)))', 'false']],
  },
  {
    title: 'a request arrives while an older poll is in flight',
    async run(bed) {
      const proxy = await startHoldingProxy(bed);
      const pool = bed.newPool({ connectionString: proxy.url });
      const { cache } = await bed.start({ url: proxy.url });
      const wrap = (): Promise<unknown> => cache.wrap('toys/1', () => bed.read(price, pool), selfContained);
      await wrap();

      const held = proxy.holdResponseTo('quorumkit_cache.poll');
      const first = wrap();
      const release = await held;
      await bed.sql(setPrice);
      const second = wrap();
      release();

      await first;
      deepStrictEqual(await second, 11);
    },
    bugs: [['postgres/barrier.js', 'running.tick > since', 'true']],
  },
  {
    title: 'a write is reported while the load is running',
    async run(bed) {
      const { cache } = await bed.start();
      const [hasRead, mayEnd] = [createGate(), createGate()];
      const slow = cache.wrap(
        'toys/1',
        async () => {
          const value = await bed.read(price);
          hasRead.open();
          await mayEnd.passed;
          return value;
        },
        selfContained,
      );
      await hasRead.passed;

      await bed.sql(setPrice);
      const late = cache.wrap('toys/1', () => bed.read(price), selfContained);
      await until(() => cache.stats().collapsed === 1);
      mayEnd.open();

      deepStrictEqual(
        [await slow, await late, await cache.wrap('toys/1', () => bed.read(price), selfContained)],
        [10, 11, 11],
      );
    },
    bugs: [
      ['core/coherent-cache.js', 'readAt.get(group) ?? since', 'Infinity'],
      ['serving/read-through.js', 'anyGroupAt > load.firstReadAt', 'false'],
    ],
  },
  {
    title: 'the log is trimmed twice while an instance is paused',
    async run(bed) {
      const proxy = await startHoldingProxy(bed);
      const pool = bed.newPool({ connectionString: proxy.url });
      const instance = await bed.start({ url: proxy.url, routes: { price: () => bed.read(price, pool) } });
      const writeDuringPause = async (): Promise<void> => {
        const release = await proxy.holdResponseTo('quorumkit_cache.poll');
        for (const sql of [setPrice, trimNow, trimNow]) await bed.sql(sql);
        release();
      };
      await expectFreshAfter(instance, 'price', writeDuringPause, 11);
    },
    bugs: [['postgres/change-feed.js', 'trims > 1', 'false']],
  },
  {
    title: 'the log is trimmed right after a write',
    async run(bed) {
      const proxy = await startHoldingProxy(bed);
      const pool = bed.newPool({ connectionString: proxy.url });
      const instance = await bed.start({ url: proxy.url, routes: { price: () => bed.read(price, pool) } });
      const writeBetweenPolls = async (): Promise<void> => {
        const release = await proxy.holdResponseTo('quorumkit_cache.poll');
        for (const sql of [setPrice, trimNow]) await bed.sql(sql);
        release();
      };
      await expectFreshAfter(instance, 'price', writeBetweenPolls, 11);
    },
    bugs: [['postgres/sql/change-log.js', 'pg_visible_in_snapshot(xid, previous.snapshot)', 'true']],
  },
  {
    title: 'the log is truncated',
    async run(bed) {
      const instance = await bed.start();
      for (const value of prices) {
        const write = `update toys set price = ${value}; truncate quorumkit_cache.changes`;
        await expectFreshAfter(instance, 'price', () => bed.sql(write), value);
      }
    },
    bugs: [['postgres/change-feed.js', 'next.log !== previous.log', 'false']],
  },
  {
    title: 'a crash empties an unlogged table without a write',
    async run(bed) {
      await bed.sql('create unlogged table carts as select 1 as id');
      const { warm } = await bed.start({ routes: { carts: 'select count(*) from carts' } });
      await warm('carts');

      await bed.server.restart();

      deepStrictEqual(await warm('carts'), '0');
    },
    bugs: [['postgres/followed-postgres.js', 'flush(state);', '']],
  },
  {
    title: 'the database is unreachable',
    async run(bed) {
      const routes = { lenient: { handler: price, staleIfErrorMs: 60_000 } };
      const { get, warm } = await bed.start({ routes });
      await Promise.all([warm('price'), warm('lenient')]);

      await bed.server.crash();
      await until(() => bed.logged(/Cannot follow/).length > 0 && bed.pool.totalCount === 0);
      const [strict, lenient] = await Promise.all([get('price'), get('lenient')]).finally(() => bed.server.restart());

      deepStrictEqual([strict.status, lenient.value, lenient.cacheStatus.endsWith('detail=error')], [500, 10, true]);
      deepStrictEqual(bed.logged(/Cannot follow/).length, 1);
    },
    bugs: [
      ['modes/database-reads.js', 'isUnconfirmed: !isConfirmed', 'isUnconfirmed: false'],
      ['serving/read-through.js', '(terms.keep?.staleIfErrorMs ?? 0) > 0', 'true'],
    ],
  },
  {
    title: 'the cache follows a standby, whose snapshots list no transactions in progress',
    async run(bed) {
      await bed.sql(bed.build.installSql({ tables: 'all' }));
      const url = bed.urlOf('app', await bed.startStandby());
      const pool = bed.newPool({ connectionString: url });
      const replicated = (sql: string, value: unknown): Promise<void> =>
        until(async () => (await runOnce(url, sql)) === value);
      const instance = await bed.start({ url, install: false, routes: { price: () => bed.read(price, pool) } });
      const early = await bed.session();
      await early.query(`begin; ${setPrice}`);
      await bed.sql('update sessions set seen = 1');
      await replicated('select seen from sessions', 1);

      await expectFreshAfter(instance, 'price', () => early.query('commit').then(() => replicated(price, 11)), 11);
    },
    bugs: [['postgres/sql/change-log.js', 'then pg_snapshot_xmin(previous)', 'then pg_snapshot_xmax(previous)']],
  },
];

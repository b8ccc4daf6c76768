import { deepStrictEqual } from 'node:assert';
import { setImmediate } from 'node:timers/promises';

import { createGate } from '@quorumkit/cache/testing';
import { until, type Instance, type Request, type Route, type Setup, type TestBed } from '../test-bed.js';
import { expectFreshAfter, expectUncached, type Scenario } from './scenario.js';

const price = 'select price from toys where id = 1';
const name = 'select name from users';
const countView = 'update sessions set seen = seen + 1';

/** Requests the route as tenants a and b. Asserts that each gets its own response, also on a cache hit. */
async function expectOwnResponses({ get }: Instance, route: string, header = 'x-tenant'): Promise<void> {
  const replies = [];
  for (const tenant of ['a', 'b', 'a', 'b']) replies.push(await get(route, { [header]: tenant }));
  deepStrictEqual(
    replies.map(({ value, isHit }) => `${String(value)} ${isHit ? 'hit' : 'miss'}`),
    ['a miss', 'b miss', 'a hit', 'b hit'],
  );
}

/** Starts an instance and caches a route whose response includes `rate`, a value that is not in the database. */
async function startWithRate(bed: TestBed, setup: Setup = {}): Promise<Instance & { readonly rate: { now: number } }> {
  const rate = { now: 1 };
  const quote = async (): Promise<unknown> => [await bed.read(price), rate.now];
  const instance = await bed.start({ ...setup, routes: { quote } });
  await instance.warm('quote');
  return { ...instance, rate };
}

/** Situations in which a response is not a function of its URL and its tables alone. */
export const inputScenarios: readonly Scenario[] = [
  {
    title: 'a request header selects the response',
    async run(bed) {
      const handler = ({ headers }: Request): unknown => headers['x-tenant'] ?? headers['accept-language'];
      const routes: Record<string, Route> = { shared: { handler }, own: { handler, scope: 'private', user: () => 1 } };
      for (const platform of ['express', 'fastify'] as const) {
        const instance = await bed.start({ platform, routes });
        await expectOwnResponses(instance, 'shared');
        await expectOwnResponses(instance, 'own');
        await expectOwnResponses(instance, 'shared?language', 'accept-language');
      }
    },
    bugs: [['interceptor/request-key.js', 'headers === undefined ? resource', 'true ? resource']],
  },
  {
    title: 'a guard reads a header and deletes it',
    async run(bed) {
      const guard = async (request: Request): Promise<void> => {
        request.row = request.headers['x-tenant'];
        Reflect.deleteProperty(request.headers, 'x-tenant');
      };
      await expectOwnResponses(await bed.start({ guard, routes: { tenant: ({ row }) => row } }), 'tenant');
    },
    bugs: [['interceptor/header-key.js', 'headers[name] === undefined', 'false']],
  },
  {
    title: 'a load gets rows from a memo that another load of its route has filled',
    async run(bed) {
      let memo: unknown;
      const menu = async (): Promise<unknown> => [await bed.read(price), (memo ??= await bed.read(name))];
      const instance = await bed.start({ routes: { menu } });
      await instance.get('menu?first');
      const rename = (): Promise<unknown> => bed.sql(`update users set name = 'Bo'`).then(() => (memo = undefined));
      await expectFreshAfter(instance, 'menu?second', rename, [10, 'Bo']);
    },
    bugs: [['postgres/followed-postgres.js', 'route.tables.add(table)', 'void 0']],
  },
  {
    title: 'the load that has filled a memo ends after a load that used it',
    async run(bed) {
      let memo: unknown;
      const [isFilled, mayEnd] = [createGate(), createGate()];
      const menu = async (): Promise<unknown> => {
        if (memo !== undefined) return [await bed.read(price), memo];
        const row = (memo = await bed.read(name));
        isFilled.open();
        return [await mayEnd.passed.then(() => bed.read(price)), row];
      };
      const { get } = await bed.start({ routes: { menu } });
      const first = get('menu?first');
      await isFilled.passed;
      await get('menu?second');
      mayEnd.open();
      await first;

      await bed.sql(`update users set name = 'Bo'`);
      memo = undefined;

      deepStrictEqual((await get('menu?second')).value, [10, 'Bo']);
    },
    bugs: [['postgres/followed-postgres.js', '!groups.includes(group)', 'false']],
  },
  {
    title: 'a query reads the clock',
    async run(bed) {
      const queries = { call: 'now()', keyword: 'current_date', literal: `'today'::date` };
      const handlers = Object.entries(queries).map(
        ([route, time]) => [route, `${price} and ${time} > 'epoch'`] as const,
      );
      const bounded = { handler: `${price} and now() > 'epoch'`, ttlMs: 30_000 };
      const guard = (): Promise<unknown> => bed.read(`select from sessions where now() > 'epoch'`);
      const instance = await bed.start({ guard, routes: { ...Object.fromEntries(handlers), bounded } });

      for (const [route] of handlers) await expectUncached(bed, instance, route, /reads the clock.*Set ttlMs/);
      for (const route of ['bounded', 'price']) {
        await instance.get(route);
        deepStrictEqual([route, (await instance.get(route)).isHit], [route, true]);
      }
    },
    bugs: [
      ['postgres/sql/clock-reads.js', 'clockKeywords.has(keyword)', 'false'],
      ['postgres/dependencies.js', 'isInput && !load.hasTtl', '!load.hasTtl'],
    ],
  },
  {
    title: 'a query compares a column with the word today, or calls age()',
    async run(bed) {
      await bed.sql(`create table tasks (list text, label text, due date);
        create view agenda as select due as label from tasks`);
      const timeless = {
        word: `select from tasks where list = 'today'`,
        span: 'select age(due, due) from tasks',
      };
      const timed = {
        date: `select from tasks where due = 'today'`,
        renamed: `select from agenda where label = 'today'`,
        age: 'select age(due) from tasks',
      };
      const instance = await bed.start({ routes: { ...timeless, ...timed } });

      for (const route of Object.keys(timed)) await expectUncached(bed, instance, route, /reads the clock/);
      for (const route of Object.keys(timeless)) {
        await instance.get(route);
        deepStrictEqual([route, (await instance.get(route)).isHit], [route, true]);
      }
    },
    bugs: [['postgres/sql/catalog-queries.js', 'bool_and(typcategory', 'bool_or(typcategory']],
  },
  {
    title: 'the response depends on a value outside the database',
    async run(bed) {
      for (const platform of ['express', 'fastify'] as const) {
        const instance = await startWithRate(bed, { platform });
        bed.log.length = 0;
        instance.rate.now = 2;

        instance.advanceClock(5000);

        deepStrictEqual((await instance.get('quote')).value, [10, 2]);
        deepStrictEqual(bed.logged(/^Shop.quote is not cached for now.* changed at "value\[1\]"/).length, 1);
        bed.log.length = 0;
        instance.rate.now = 3;
        deepStrictEqual((await instance.get('quote')).value, [10, 3]);
        await expectUncached(bed, instance, 'quote', /changed at "value\[1\]" although.*set ttlMs/);
      }
    },
    bugs: [
      ['postgres/followed-routes.js', 'now >= origin.checkAt', 'false'],
      ['postgres/followed-routes.js', '|| isOnProbation(origin)', ''],
    ],
  },
  {
    title: 'a value outside the database changes after the entry was checked',
    async run(bed) {
      const { get, advanceClock, rate, cache } = await startWithRate(bed);
      advanceClock(5000);
      for (let request = 0; request < 11; request++) deepStrictEqual((await get('quote')).isHit, true);
      rate.now = 2;

      advanceClock(5000);

      deepStrictEqual([(await get('quote')).value, cache.stats().verified], [[10, 2], 2]);
    },
    bugs: [['postgres/followed-routes.js', 'origin.hitsUntilCheck -= 1', '']],
  },
  {
    title: 'a table is written while an entry is checked, which does not stop its route',
    async run(bed) {
      const writes: string[] = [];
      const handler = async (): Promise<unknown> => {
        for (const sql of writes.splice(0)) await bed.sql(sql);
        return bed.read(price);
      };
      const { get, warm, advanceClock } = await bed.start({ routes: { price: handler } });
      await warm('price');
      writes.push('update toys set price = 11');

      advanceClock(5000);

      deepStrictEqual([(await get('price')).value, bed.logged(/not cached/)], [11, []]);
    },
    bugs: [['postgres/followed-postgres.js', '|| isExplained', '']],
  },
  {
    title: 'the handler does not await a write',
    async run(bed) {
      const article = async (): Promise<unknown> => {
        const value = await bed.read(price);
        void setImmediate().then(() => bed.read(countView));
        return value;
      };
      const { get } = await bed.start({ routes: { article } });
      // On a new connection, a load also waits for the query that identifies the server, which can hide the bug.
      await get('price');

      const replies = await Promise.all(Array.from({ length: 10 }, () => get('article')));

      deepStrictEqual(
        replies.filter(({ cacheStatus }) => !cacheStatus.endsWith('detail=uncacheable')),
        [],
      );
      await until(async () => (await bed.sql('select seen from sessions')) === 10);
    },
    bugs: [['postgres/load-tracking.js', 'isFirst || ', '']],
  },
  {
    title: 'the handler starts a write that is sent after the response',
    async run(bed) {
      const mayWrite = createGate();
      const writes: Promise<unknown>[] = [];
      const article = (): Promise<unknown> => {
        writes.push(mayWrite.passed.then(() => bed.read(countView)));
        return bed.read(price);
      };
      const instance = await bed.start({ routes: { article } });
      await instance.get('article');
      mayWrite.open();
      await Promise.all(writes);

      deepStrictEqual((await instance.get('article')).isHit, false);
      deepStrictEqual(bed.logged(/after it has returned, it writes to or locks rows of sessions/).length, 1);
      await Promise.all(writes);
    },
    bugs: [['postgres/tracking/read-scope.js', 'this.onRead?.(read)', 'void 0']],
  },
];

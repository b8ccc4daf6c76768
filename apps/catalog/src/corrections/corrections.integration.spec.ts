import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { Logger } from '@nestjs/common';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { productFields } from '@toystore/contracts';
import { CachePublisher, PublisherOverloadedError, PublisherStoppedError } from '@quorumkit/cache';
import {
  type HostedGroup,
  IndeterminateError,
  KeyReusedError,
  LeaderGroups,
  type ReplicatedLog,
  replicatedLogToken,
} from '@quorumkit/leader';
import { MemoryLogStore } from '@quorumkit/leader/internal/testing';
import { LogVersion } from '@toystore/domain/upgrade';
import { CatalogApp } from '../testing/catalog-app.js';

let folder: string;
let store: MemoryLogStore;
let catalog: CatalogApp;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'corrections-'));
  store = new MemoryLogStore({ name: 'catalog' });
  await writeFile(join(folder, 'toys.csv'), 'name,quantity,price\ntux,10,25.99\nball/bat? 50% #1,1,3.50\n');
  catalog = await CatalogApp.start({ store, folder });
});

afterEach(async () => {
  await catalog?.stop();
  await rm(folder, { recursive: true });
});

async function restart(): Promise<void> {
  await catalog.stop();
  catalog = await CatalogApp.start({ store, folder });
}

async function correct(correction: object): Promise<{ status: number; body: Record<string, unknown> }> {
  const headers = { 'content-type': 'application/json' };
  const payload = JSON.stringify(correction);
  const { statusCode, json } = await catalog.call({ method: 'POST', url: '/toys/corrections', headers, payload });
  return { status: statusCode, body: json<Record<string, unknown>>() };
}

/** Collects the cache keys that each write invalidates. */
function watchInvalidations(): unknown[] {
  const invalidated: unknown[] = [];
  const publisher = catalog.app.get(CachePublisher);
  const mutate = publisher.mutate.bind(publisher);
  jest.spyOn(publisher, 'mutate').mockImplementation(async (keys, commit) => {
    const acknowledged = await mutate(keys, commit);
    invalidated.push(typeof keys === 'function' ? keys(acknowledged.result) : keys);
    return acknowledged;
  });
  return invalidated;
}

const logVersion = (): number => catalog.app.get(LogVersion).current;
const setTux = { key: 'a', action: 'set', name: 'tux', quantity: 50 };
const removeTux = { key: 'b', action: 'remove', name: 'tux' };

describe('POST /toys/corrections (sets a toy’s stock or price, or removes the toy)', () => {
  it('does not apply a correction again when it is retried with the same key after a sale and a restart', async () => {
    const first = await correct(setTux);
    await catalog.debit([{ intent: 1, name: 'tux', quantity: 3 }]);
    await restart();

    const retry = await correct(setTux);
    const reused = await correct({ ...setTux, quantity: 51 });

    expect(first.body).toMatchObject({ before: { quantity: 10 }, after: { quantity: 50 }, replayed: false });
    expect(retry.body).toEqual({ ...first.body, replayed: true });
    expect(reused.status).toBe(422);
    expect(await catalog.quantityOf('tux')).toBe(47);
  });

  it('invalidates the corrected toy in the caches, or all toys after a removal, and does so again on a retry', async () => {
    const invalidated = watchInvalidations();

    for (const each of [setTux, setTux, removeTux, removeTux, { ...removeTux, key: 'c' }]) await correct(each);

    expect(invalidated).toEqual([['products/tux'], ['products/tux'], ['products/'], ['products/'], ['products/']]);
  });

  it('succeeds and invalidates the caches even if its commit outlasts the default proposal timeout, and so does a toy import', async () => {
    const invalidated = watchInvalidations();
    const append = store.append.bind(store);
    const { promise: released, resolve: release } = Promise.withResolvers<void>();
    jest.spyOn(store, 'append').mockImplementation((batch) => released.then(() => append(batch)));
    const log = catalog.app.get<ReplicatedLog>(replicatedLogToken('catalog'));
    const proposals = jest.spyOn(log, 'propose');

    const responses = Promise.all([correct(setTux), catalog.sendToys('name,quantity,price\ntux,1,9\n', 'apply=true')]);
    while (proposals.mock.calls.length < 2) await setImmediate();
    // Wait until a new proposal with the default deadline times out. The correction and the import, which were proposed
    // earlier, have then been pending for longer than that deadline.
    await expect(log.propose({ kind: 'restock', names: [], level: 1 })).rejects.toBeInstanceOf(IndeterminateError);
    release();

    expect((await responses).map(({ status }) => status)).toEqual([200, 200]);
    expect(invalidated).toEqual(expect.arrayContaining([['products/tux'], 'products/']));
  });

  it('responds with 503 to a failure before the commit, and with 504 to a failure after the commit', async () => {
    jest
      .spyOn(catalog.app.get(CachePublisher), 'mutate')
      .mockRejectedValueOnce(new PublisherOverloadedError(1, true))
      .mockImplementationOnce(async (_keys, commit) => {
        await commit();
        throw new PublisherStoppedError(false);
      });

    expect([(await correct(setTux)).status, await catalog.quantityOf('tux')]).toEqual([503, 10]);
    expect([(await correct(setTux)).status, await catalog.quantityOf('tux')]).toEqual([504, 50]);
    expect((await correct(setTux)).body).toMatchObject({ replayed: true, endedRollback: true });
  });

  it('raises the log format version when the first correction is applied, and not for rejected requests', async () => {
    jest
      .spyOn(catalog.app.get(LogVersion), 'upgradeBlockerFor')
      .mockResolvedValueOnce('catalog-2 is of an earlier release');
    const invalid = [
      { ...setTux, quantity: undefined },
      { ...setTux, quantity: -1 },
      { ...removeTux, quantity: 1 },
      { ...setTux, key: 'a b' },
    ];

    expect(await correct(setTux)).toMatchObject({
      status: 501,
      body: { detail: 'catalog-2 is of an earlier release' },
    });
    expect(await correct({ ...setTux, name: 'tuxx' })).toMatchObject({
      status: 404,
      body: { detail: "There is no toy 'tuxx'. Did you mean 'tux'?" },
    });
    for (const each of invalid) expect((await correct(each)).status).toBe(400);
    expect(logVersion()).toBe(0);

    expect((await correct(setTux)).body['endedRollback']).toBe(true);
    expect(logVersion()).toBe(5);
    expect((await correct(removeTux)).body['endedRollback']).toBe(false);
  });

  it('can remove every toy, and a restart does not load toys.csv into the empty catalog again', async () => {
    const metrics = async (): Promise<string> => (await catalog.call({ method: 'GET', url: '/metrics' })).body;
    expect(await metrics()).toContain('product="tux"');

    await correct(removeTux);
    await correct({ key: 'c', action: 'remove', name: 'ball/bat? 50% #1' });
    expect(await metrics()).not.toContain('product="tux"');
    await restart();

    expect((await catalog.get('/products')).body['products']).toEqual([]);
    expect((await catalog.get('/products/tux')).status).toBe(404);
    expect((await catalog.call({ method: 'GET', url: '/toys' })).body.trim()).toBe(
      ['name,quantity,price', ...productFields()].join(),
    );
  });

  it('shows stock corrections and removed toys in GET /audit', async () => {
    await catalog.debit([{ intent: 1, name: 'tux', quantity: 3 }]);
    await correct(removeTux);
    await correct({ ...setTux, name: 'ball/bat? 50% #1' });

    expect((await catalog.get('/audit')).body['products']).toEqual([
      { name: 'ball/bat? 50% #1', initial: 1, restocked: 0, adjusted: 49, sold: 0, current: 50 },
      { name: 'tux', initial: 10, restocked: 0, adjusted: -7, sold: 3, current: 0, removed: true },
    ]);
  });
});

describe('a delivery', () => {
  const deliver = (add: number, more = {}) => correct({ key: `add${add}`, action: 'set', name: 'tux', add, ...more });

  it('keeps the sales, applies once across a restart, and invalidates the toy on every attempt', async () => {
    await catalog.debit([{ intent: 1, name: 'tux', quantity: 3 }]);
    const first = await deliver(-7);
    await restart();
    const invalidated = watchInvalidations();

    const [retry, second] = [await deliver(-7), await deliver(50, { priceCents: 999 })];

    expect(first.body).toMatchObject({ after: { quantity: 0, priceCents: 2599 }, endedRollback: true });
    expect(retry.body).toEqual({ ...first.body, replayed: true });
    expect(second.body).toMatchObject({ after: { quantity: 50, priceCents: 999 }, endedRollback: false });
    expect(invalidated).toEqual([['products/tux'], ['products/tux']]);
    expect([(await deliver(51, { key: 'add50' })).status, await catalog.quantityOf('tux')]).toEqual([422, 50]);
  });

  it.each([
    [setTux, 5],
    [{ ...setTux, quantity: undefined, add: 40 }, 100],
  ])('that is rejected after %j leaves the stock, and the log version %i', async (earlier, version) => {
    await correct(earlier);

    const responses = await Promise.all([
      deliver(-51),
      deliver(999_999_950),
      deliver(1, { name: 'tuks' }),
      deliver(0),
      deliver(2, { quantity: 1 }),
      deliver(3, { action: 'remove' }),
    ]);

    expect(responses.map(({ status }) => status)).toEqual([409, 409, 404, 400, 400, 400]);
    expect([await catalog.quantityOf('tux'), logVersion()]).toEqual([50, version]);
    expect((await deliver(999_999_949)).body).toMatchObject({ endedRollback: version === 5 });
  });
});

it.each(['apply=false', 'apply=true'])(
  'an import of a delivery note with %s refers to toys set --add',
  async (query) => {
    // A list of this length is parsed in a worker thread.
    const response = await catalog.sendToys(`Item,Qty,Cost\ntux,50,11.00${'\n'.repeat(3000)}`, query);

    expect(response).toMatchObject({ status: 400, body: { detail: expect.stringMatching(/from 25.99[^]*--add N/) } });
  },
);

it('the retry of a correction whose result was evicted is rejected, and says that the first has taken effect', async () => {
  const { log } = catalog.app.get(LeaderGroups).find('catalog') as HostedGroup;
  await correct(setTux);
  jest.spyOn(log, 'propose').mockRejectedValueOnce(new KeyReusedError(true));

  const retry = await correct(setTux);

  expect(retry).toMatchObject({ status: 422, body: { detail: expect.stringContaining('has taken effect') } });
});

it('a delivery is rejected while another catalog supports only corrections', async () => {
  const group = catalog.app.get(LeaderGroups).find('catalog') as HostedGroup;
  jest.spyOn(group, 'commandsOfOthers').mockResolvedValue([{ id: 'catalog-2', commands: 6 }]);

  const responses = [await correct({ key: 'c', action: 'set', name: 'tux', add: 1 }), await correct(setTux)];

  expect([...responses.map(({ status }) => status), logVersion()]).toEqual([501, 200, 5]);
});

describe("the log of an operator's changes", () => {
  let lines: unknown[];
  let stopWatching: () => void;
  beforeEach(() => {
    lines = [];
    const spy = jest.spyOn(Logger.prototype, 'log').mockImplementation((line) => void lines.push(line));
    stopWatching = () => spy.mockRestore();
  });
  afterEach(() => stopWatching());
  const changes = (): unknown[] =>
    lines.filter((line) => /^(?:Correction|Delivery|Removal|Import)\b/.test(String(line)));
  const list = 'name,quantity,price\ntux,1,9\nkite,2,3\ndrum,2,3\n';

  it.each([
    [{ ...setTux, priceCents: 1999 }, 'Correction of "tux": stock 10 to 50, price 25.99 to 19.99'],
    [{ key: 'a', action: 'set', name: 'tux', add: 5 }, 'Delivery of "tux": stock 10 to 15'],
    [{ ...removeTux, name: 'ball/bat? 50% #1' }, 'Removal of "ball/bat? 50% #1": stock was 1'],
  ])('has one line for %j, and marks its retry', async (correction, line) => {
    await correct(correction);
    await correct(correction);

    expect(changes()).toEqual([line, `${line} (repeated)`]);
  });

  it('has the counts of an import, and marks its retry', async () => {
    await catalog.sendToys(list, 'apply=true');
    await catalog.sendToys(list, 'apply=true');

    expect(changes()).toEqual([
      'Import: 2 added, 1 repriced, 0 updated, 0 unchanged',
      'Import: 0 added, 0 repriced, 0 updated, 3 unchanged (repeated, or already up to date)',
    ]);
  });

  it('has no line for a sale, a dry run, a rejection or a replay', async () => {
    await correct(setTux);
    lines = [];

    await catalog.debit([{ intent: 1, name: 'tux', quantity: 3 }]);
    await catalog.sendToys(list, 'apply=false');
    await catalog.sendToys('name,quantity,price\nkite,x,y\n', 'apply=true');
    await correct({ ...removeTux, name: 'nothing' });
    await correct({ ...setTux, quantity: 7 });
    await restart();

    expect(changes()).toEqual([]);
  });
});

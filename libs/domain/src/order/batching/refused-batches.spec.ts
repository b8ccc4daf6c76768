import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { until } from '@toystore/harness';
import { FakeCatalog, type CatalogFault } from '../testing/fake-catalog.js';
import { ScriptedGroup, type ScriptedReplica } from '../testing/scripted-group.js';
import { untilSessionIsOpen } from '../testing/shopper.js';
import { LeaderTerm } from './leader-term.js';

let catalog: FakeCatalog;
let group: ScriptedGroup;
let leader: ScriptedReplica;
/** The keys of each batch that has arrived at the catalog, and `session` for each new session. */
let calls: string[];
let logged: string[];

beforeEach(async () => {
  catalog = new FakeCatalog({ tux: 10 });
  group = new ScriptedGroup(catalog);
  leader = group.addReplica('order-1');
  [calls, logged] = [[], []];
  for (const level of ['warn', 'error'] as const)
    jest.spyOn(Logger.prototype, level).mockImplementation((line) => void logged.push(String(line)));
  await group.elect(leader);
  await untilSessionIsOpen(leader);
});
afterEach(() => {
  group.end();
  jest.restoreAllMocks();
});

const place = (key: string) => leader.place({ key, name: 'tux', quantity: 1 });
const notPlaced = (text: string) => ({ kind: 'unavailable', detail: expect.stringContaining(text) });

function onBatch(fault: (keys: string[]) => CatalogFault, afterSale: () => CatalogFault = () => 'go on') {
  catalog.at = (point, batch) => {
    const keys = 'orders' in batch ? batch.orders.map(({ key }) => key) : undefined;
    if (point === 'debit.recorded') return keys === undefined ? 'go on' : afterSale();
    calls.push(keys?.join() ?? 'session');
    return keys === undefined ? 'go on' : fault(keys);
  };
}

describe('a batch that the catalog refuses', () => {
  it.each([400, 413, 422])('fails only the order that is refused alone, with the status %i', async (status) => {
    onBatch((keys) => (keys.includes('bad') ? status : 'go on'));

    const results = await Promise.all(['a', 'bad', 'b'].map(place));
    await Promise.all(['c', 'd'].map(place));

    expect(results).toMatchObject([{ kind: 'placed' }, notPlaced(`status ${status}`), { kind: 'placed' }]);
    expect(calls).toEqual(['a,bad,b', 'session', 'a', 'bad', 'session', 'b', 'c,d']);
    expect(JSON.stringify(results)).not.toContain('the reason of the catalog');
    expect(logged[0]).toContain('the reason of the catalog');
  });

  it('leaves nothing under the key of the refused order', async () => {
    onBatch(() => 400);
    await place('a');
    onBatch(() => 'go on');

    expect(await leader.place({ key: 'a', name: 'tux', quantity: 2 })).toMatchObject({
      kind: 'placed',
      replayed: false,
    });
  });

  it.each([[['a']], [['a', 'b']]])('is placed if an earlier attempt has sold it: %j', async (keys) => {
    onBatch(
      () => (calls.length === 1 ? 'go on' : 400),
      () => 'break',
    );

    expect(await Promise.all(keys.map(place))).toMatchObject(keys.map(() => ({ kind: 'placed' })));
    expect(catalog.stock.get('tux')).toBe(10 - keys.length);
  });

  it('costs each order at most three calls without a pause if the catalog refuses everything, and then none', async () => {
    const pauses = jest.spyOn(LeaderTerm.prototype as unknown as { pauseAfter(): unknown }, 'pauseAfter');
    const keys = Array.from({ length: 30 }, (_, position) => `k${position}`);
    onBatch(() => 400);

    const results = await Promise.all(keys.map(place));
    const callCount = calls.length;
    onBatch(() => 'go on');
    for (let turn = 0; turn < 100; turn++) await new Promise(setImmediate);
    await place('good');

    expect(results).toEqual(keys.map(() => notPlaced('status 400')));
    expect(callCount).toBeLessThanOrEqual(3 * keys.length);
    expect([calls.slice(callCount), pauses.mock.calls]).toEqual([['good'], []]);
    expect(leader.service.reachability.consecutiveFailures).toBe(0);
  });

  it('is logged at most once a minute, even if sales succeed in between', async () => {
    let now = performance.now();
    jest.spyOn(performance, 'now').mockImplementation(() => now);
    onBatch((keys) => (keys.includes('bad') ? 400 : 'go on'));
    const counts = [];

    for (const elapsedMs of [0, 0, 59_000, 1_001]) {
      now += elapsedMs;
      await place(`good ${counts.length}`);
      await place('bad');
      counts.push(logged.length);
    }

    expect(counts).toEqual([1, 1, 1, 2]);
  });

  it.each([401, 404, 429, 500])(
    'differs from the status %i, after which the same batch is sent again',
    async (status) => {
      onBatch(() => (calls.length === 1 ? status : 'go on'));

      expect(await Promise.all(['a', 'b'].map(place))).toMatchObject([{ kind: 'placed' }, { kind: 'placed' }]);
      expect(calls).toEqual(['a,b', 'a,b']);
    },
  );
});

describe('a catalog whose calls keep failing', () => {
  it.each<[CatalogFault, string]>([
    [401, 'responds with status 401'],
    [404, 'responds with status 404'],
    [500, 'responds with status 500'],
    ['unavailable', 'responds with status 503'],
    ['refuse', 'cannot be reached'],
  ])('is described by its last failure: %s', async (fault, text) => {
    catalog.at = () => fault;
    void place('a');
    await until('a new session has failed too', () => leader.service.reachability.consecutiveFailures > 2);

    expect(await place('b')).toEqual(notPlaced(`the catalog ${text}`));
    expect(logged).toEqual([expect.stringContaining(`The catalog ${text}`)]);
  });
});

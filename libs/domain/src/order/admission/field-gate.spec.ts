import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { orderQuantityMax, priceCentsMax } from '@toystore/contracts';
import { until } from '@toystore/harness';
import { FakeCatalog } from '../testing/fake-catalog.js';
import { ScriptedGroup, type ScriptedReplica } from '../testing/scripted-group.js';
import { shop } from '../testing/shopper.js';

let catalog: FakeCatalog;
let group: ScriptedGroup;
let one: ScriptedReplica;
let two: ScriptedReplica;

beforeEach(() => {
  catalog = new FakeCatalog({ tux: 5_000 });
  group = new ScriptedGroup(catalog);
  [one, two] = [group.addReplica('order-1'), group.addReplica('order-2')];
});
afterEach(() => group.end());

const orderOf = (key: string) => ({ key, name: 'tux', quantity: 1 });
const noted = (key: string, note = 'for Ada') => ({ ...orderOf(key), note });

describe('an order with a shopper’s note (an optional field that earlier releases do not support)', () => {
  it('makes the order service and the catalog upgrade their log format the first time that such an order is placed', async () => {
    await group.elect(one);
    await Promise.all([one.place(orderOf('a')), one.place(noted('empty', ''))]);
    expect([group.commandsNeeded, catalog.logVersion]).toEqual([2, 2]);

    await Promise.all([one.place(noted('b')), one.place(noted('c'))]);

    expect([group.commandsNeeded, catalog.logVersion]).toEqual([3, 3]);
    expect(group.entries.filter(({ command }) => command.kind === 'version')).toHaveLength(1);
    expect(one.machine.ledger.ordersFrom(0, 9).map(({ note }) => note)).toEqual([
      undefined,
      undefined,
      'for Ada',
      'for Ada',
    ]);
  });

  it.each([
    ['order-2 is of an earlier release', () => (two.knownVersion = 2)],
    ['order-2 does not respond', () => group.crash(two)],
    ['catalog-2 is of an earlier release', () => (catalog.knownVersion = 2)],
  ])('is rejected while %s, and its idempotency key remains unused', async (why, arrange) => {
    arrange();
    await group.elect(one);

    expect(await one.place(noted('a'))).toMatchObject({ kind: 'unavailable', detail: expect.stringContaining(why) });

    expect([group.commandsNeeded, catalog.logVersion]).toEqual([2, 2]);
    expect(await one.place(orderOf('a'))).toMatchObject({ kind: 'placed', orderNumber: 0 });
  });

  it('is rejected when a replica has been rolled back to a release without notes', async () => {
    await group.elect(one);
    await one.place(orderOf('a'));

    two.knownVersion = 2;

    expect(await one.place(noted('b'))).toMatchObject({ kind: 'unavailable' });
  });

  it('is accepted by a new leader even while the former leader, which also supported notes, is down', async () => {
    await group.elect(one);
    two.logVersion.onApplicationBootstrap();
    await one.place(orderOf('a'));

    group.crash(one);
    await group.elect(two);

    expect(await shop(group, noted('b'))).toMatchObject({ kind: 'placed' });
  });

  it('keeps its note when the leader crashes after the catalog has debited the stock but before the order is logged', async () => {
    await group.elect(one);
    catalog.at = (point, batch) => {
      if (point === 'debit.recorded' && 'orders' in batch) group.crash(one);
      return 'go on';
    };
    void one.place(noted('a'));
    await until('it is sold', () => !one.isAlive);

    await group.elect(two);
    await until('it is recorded', () => two.machine.ledger.orderCount === 1);

    expect(two.machine.ledger.findOrder(0)?.note).toBe('for Ada');
  });

  it('gets its original response for a repeated idempotency key only if the request has the same note', async () => {
    await group.elect(one);
    await Promise.all([one.place(noted('a')), one.place(orderOf('b'))]);

    const results = await Promise.all(
      [noted('a'), noted('a', 'for Bo'), orderOf('a'), noted('b')].map((order) => one.place(order)),
    );

    expect(results.map(({ kind }) => kind)).toEqual(['placed', 'key_reused', 'key_reused', 'key_reused']);
  });

  it('is batched with others into log entries that stay below 900 kB, even when 1,024 maximum-size orders arrive concurrently', async () => {
    catalog.stock.set('🧸'.repeat(64), 1_024 * orderQuantityMax);
    catalog.prices.set('🧸'.repeat(64), priceCentsMax);
    await group.elect(one);
    const longest = (count: number) => ({
      ...noted(`"${count}${'\\"'.repeat(251)}"`, '🎁'.repeat(200)),
      name: '🧸'.repeat(64),
      quantity: orderQuantityMax,
    });

    await Promise.all(Array.from({ length: 1_024 }, (_, count) => one.place(longest(count))));

    const bytes = Math.max(...group.entries.map(({ command }) => Buffer.byteLength(JSON.stringify(command))));
    expect(bytes).toBeGreaterThan(500_000);
    expect(bytes).toBeLessThan(900_000);
  });
});

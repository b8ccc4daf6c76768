import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { until } from '@toystore/harness';
import { FakeCatalog } from '../testing/fake-catalog.js';
import { ScriptedGroup, type ScriptedReplica } from '../testing/scripted-group.js';
import { shop, untilSessionIsOpen } from '../testing/shopper.js';

let catalog: FakeCatalog;
let group: ScriptedGroup;
let one: ScriptedReplica;
let two: ScriptedReplica;

beforeEach(async () => {
  catalog = new FakeCatalog({ tux: 10 });
  group = new ScriptedGroup(catalog);
  [one, two] = [group.addReplica('order-1'), group.addReplica('order-2')];
  await group.elect(one);
  await untilSessionIsOpen(one);
});
afterEach(() => group.end());

const orderOf = (key: string) => ({ key, name: 'tux', quantity: 1 });

describe('SalesBatcher, with which the order service’s leader sends orders to the catalog in batches', () => {
  it('writes one empty log entry when a new store first connects to the catalog, and then only one entry for an order', async () => {
    await shop(group, orderOf('a'));

    expect(group.entries.map(({ command }) => command)).toMatchObject([
      { kind: 'sales', first: 1, sales: [] },
      { kind: 'sales', first: 1, sales: [{ key: 'a', outcome: 'sold' }] },
    ]);
  });

  it('sells nothing through a catalog that lacks recorded sales, and names the cause', async () => {
    await shop(group, orderOf('a'));
    const older = new FakeCatalog({ tux: 10 });
    jest.spyOn(catalog.transport, 'request').mockImplementation((call) => older.transport.request(call));

    await group.elect(two);
    const { sales } = two.service.leadership;
    await until('the handshake has ended', () => sales?.isOpen === true || sales?.mismatch !== undefined);

    expect(sales?.mismatch).toContain('lacks the last 1 of the recorded sales');
    expect(await two.place(orderOf('b'))).toMatchObject({ kind: 'unavailable' });
    expect(older.stock.get('tux')).toBe(10);
  });

  it('looks up a new idempotency key only once in each spelling (quoted and unquoted), because lookups are expensive', async () => {
    const lookup = jest.spyOn(one.machine.ledger, 'lookup');

    const placed = one.place(orderOf('a'));
    const keys = lookup.mock.calls.map(([key]) => key);

    expect(await placed).toMatchObject({ kind: 'placed', replayed: false });
    expect(keys).toEqual(['a', '"a"']);
  });

  it('lets the next leader log every sale that the crashed leader had not logged, also from earlier batches', async () => {
    group.at = () => new Promise(() => undefined);
    void one.place(orderOf('a'));
    await until('the first is sold', () => catalog.executions.size === 1);
    void one.place(orderOf('b'));
    await until('the second is sold', () => catalog.executions.size === 2);

    group.at = () => undefined;
    group.crash(one);
    await group.elect(two);
    await until('both are placed', () => two.machine.ledger.orderCount === 2);

    expect(await shop(group, orderOf('b'))).toMatchObject({ kind: 'placed', orderNumber: 1, replayed: true });
    expect(two.machine.ledger.soldDigest).toBe(catalog.soldDigest);
  });

  it('immediately rejects orders that were not yet sent to the catalog when the leader is deposed', async () => {
    const release = catalog.holdCalls();
    const placing = one.place(orderOf('a'));
    await until('the first is pending', () => one.service.leadership.unrecordedCount === 1);
    const waiting = one.place(orderOf('b'));

    const elected = group.elect(two);

    expect(await waiting).toMatchObject({ kind: 'not_leader' });
    release();
    await elected;
    expect(await placing).toMatchObject({ kind: 'outcome_unknown' });
    expect(await shop(group, orderOf('a'))).toMatchObject({ kind: 'placed' });
    expect(await shop(group, orderOf('b'))).toMatchObject({ kind: 'placed' });
    expect(catalog.stock.get('tux')).toBe(8);
  });

  it('delays a small batch while a large one is being logged, until more orders arrive or the log write ends', async () => {
    let record = (): void => undefined;
    group.at = () => new Promise((resolve) => (record = resolve));
    const order = (key: string) => one.place(orderOf(key));
    const many = ['a', 'b', 'c', 'd', 'e'].map(order);
    await until('five are sold', () => catalog.executions.size === 5);

    const few = [order('f'), order('g')];
    await new Promise((resolve) => setImmediate(resolve));
    expect(catalog.executions.size).toBe(5);
    const third = order('h');
    await until('three are worth a call', () => catalog.executions.size === 8);
    const last = order('i');
    group.at = () => undefined;
    record();

    expect((await Promise.all([...many, ...few, third, last])).map(({ kind }) => kind)).toEqual(
      Array(9).fill('placed'),
    );
  });

  it.each([
    { what: 'one order', keys: ['a'] },
    { what: 'several orders', keys: ['a', 'b'] },
    { what: 'two requests for the same order', keys: ['a', 'a'] },
  ])('rejects orders as unavailable and places none when the catalog is down, given $what', async ({ keys }) => {
    catalog.isDown = true;

    const results = await Promise.all(keys.map((key) => one.place(orderOf(key))));
    catalog.isDown = false;

    expect(results.map(({ kind }) => kind)).toEqual(keys.map(() => 'unavailable'));
    expect(await shop(group, orderOf('c'))).toMatchObject({ kind: 'placed', orderNumber: 0 });
    expect(catalog.stock.get('tux')).toBe(9);
  });

  it('keeps an order pending if the catalog crashes while selling it, and places it when the catalog is back', async () => {
    catalog.at = (point) => {
      if (point === 'debit.recorded') catalog.isDown = true;
      return catalog.isDown ? 'break' : 'go on';
    };
    const placing = one.place(orderOf('a'));
    await until('the catalog is given up', () => !one.service.reachability.isReachable);
    const late = await one.place(orderOf('b'));

    catalog.at = () => 'go on';
    catalog.isDown = false;

    expect(late.kind).toBe('unavailable');
    expect(await placing).toMatchObject({ kind: 'placed', orderNumber: 0 });
    expect(await shop(group, orderOf('a'))).toMatchObject({ kind: 'placed', orderNumber: 0 });
    expect(catalog.stock.get('tux')).toBe(9);
  });

  it('rejects a different order that reuses the idempotency key of a pending order', async () => {
    const release = catalog.holdCalls();
    const first = one.place(orderOf('a'));

    const other = await one.place({ ...orderOf('a'), quantity: 2 });
    release();

    expect(other.kind).toBe('key_reused');
    expect(await first).toMatchObject({ kind: 'placed', orderNumber: 0 });
  });
});

describe('hold() on the sales batcher (pauses sales for a consistent read of the store)', () => {
  it('resolves once every completed sale is in the log, and makes new orders wait until release()', async () => {
    const batcher = one.service.leadership.sales!;
    const releaseCalls = catalog.holdCalls();
    const placing = shop(group, orderOf('a'));
    await until('the first is pending', () => one.service.leadership.unrecordedCount === 1);

    const held = batcher.hold(60_000);
    const waiting = shop(group, orderOf('b'));
    releaseCalls();

    expect(await held).toBe(true);
    expect(await placing).toMatchObject({ kind: 'placed' });
    expect([one.machine.ledger.soldDigest, catalog.executions.size]).toEqual([catalog.soldDigest, 1]);

    expect(batcher.release()).toBe(true);
    expect(await waiting).toMatchObject({ kind: 'placed' });
  });

  it("keeps orders waiting until the last holder's release()", async () => {
    const batcher = one.service.leadership.sales!;
    await Promise.all([batcher.hold(60_000, 'first'), batcher.hold(60_000, 'second')]);

    expect(batcher.release('first')).toBe(true);
    const waiting = shop(group, orderOf('a'));
    await until('the order is pending', () => one.service.leadership.unrecordedCount === 1);

    expect([catalog.executions.size, batcher.release('second')]).toEqual([0, true]);
    expect(await waiting).toMatchObject({ kind: 'placed' });
  });

  it('lets orders resume when its time limit expires, and release() then returns false', async () => {
    const batcher = one.service.leadership.sales!;

    await batcher.hold(1);

    expect(await shop(group, orderOf('a'))).toMatchObject({ kind: 'placed' });
    expect(batcher.release()).toBe(false);
  });
});

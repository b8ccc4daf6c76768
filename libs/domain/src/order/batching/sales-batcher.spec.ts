import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { FakeCatalog } from '../testing/fake-catalog.js';
import { ScriptedGroup, type ScriptedReplica } from '../testing/scripted-group.js';
import { shop, until } from '../testing/shopper.js';

let groups: ScriptedGroup[] = [];

afterEach(() => {
  for (const group of groups) group.end();
  groups = [];
});

async function groupOfTwo() {
  const catalog = new FakeCatalog({ tux: 10 });
  const group = new ScriptedGroup(catalog);
  groups.push(group);
  const [one, two] = [group.addReplica('order-1'), group.addReplica('order-2')] as const;
  await group.elect(one);
  return { catalog, group, one, two };
}

const untilOpen = ({ service }: ScriptedReplica) =>
  until(() => service.leadership.sales?.isOpen === true, 'the session is open');
const orderOf = (key: string) => ({ key, name: 'tux', quantity: 1 });
const soon = () => performance.now() + 600_000;

describe('orders in a session', () => {
  it('take one log entry each, after the entry that marks the session', async () => {
    const { group, one } = await groupOfTwo();
    await untilOpen(one);

    await shop(group, orderOf('a'));

    expect(group.entries.map(({ command }) => command)).toMatchObject([
      { kind: 'sales', first: 1, sales: [] },
      { kind: 'sales', first: 1, sales: [{ key: 'a', outcome: 'sold' }] },
    ]);
  });

  it('are looked up only once per spelling of a new key, because a lookup searches all stored keys', async () => {
    const { one } = await groupOfTwo();
    await untilOpen(one);
    const lookup = jest.spyOn(one.machine.ledger, 'lookup');

    const placed = one.service.placeOrder.place({ ...orderOf('a'), deadline: soon() });
    const keys = lookup.mock.calls.map(([key]) => key);

    expect(await placed).toMatchObject({ kind: 'placed', replayed: false });
    expect(keys).toEqual(['a', '"a"']);
  });

  it('are recovered by the next leader, including unrecorded sales from before the last batch', async () => {
    const { catalog, group, one, two } = await groupOfTwo();
    await untilOpen(one);
    group.at = () => new Promise(() => undefined);
    void one.service.placeOrder.place({ ...orderOf('a'), deadline: soon() });
    await until(() => catalog.executions.size === 1, 'the first is sold');
    void one.service.placeOrder.place({ ...orderOf('b'), deadline: soon() });
    await until(() => catalog.executions.size === 2, 'the second is sold');

    group.at = () => undefined;
    group.crash(one);
    await group.elect(two);
    await until(() => two.machine.ledger.orderCount === 2, 'both are placed');

    expect(await shop(group, orderOf('b'))).toMatchObject({ kind: 'placed', orderNumber: 1, replayed: true });
    expect(two.machine.ledger.soldDigest).toBe(catalog.soldDigest);
  });

  it('that were not sent to the catalog are rejected immediately when the leader is deposed', async () => {
    const { catalog, group, one, two } = await groupOfTwo();
    await untilOpen(one);
    const release = catalog.holdCalls();
    const placing = one.service.placeOrder.place({ ...orderOf('a'), deadline: soon() });
    await until(() => one.service.leadership.unrecordedCount === 1, 'the first is pending');
    const waiting = one.service.placeOrder.place({ ...orderOf('b'), deadline: soon() });

    const elected = group.elect(two);

    expect(await waiting).toMatchObject({ kind: 'not_leader' });
    release();
    await elected;
    expect(await placing).toMatchObject({ kind: 'outcome_unknown' });
    expect(await shop(group, orderOf('a'))).toMatchObject({ kind: 'placed' });
    expect(await shop(group, orderOf('b'))).toMatchObject({ kind: 'placed' });
    expect(catalog.stock.get('tux')).toBe(8);
  });

  it('wait for more orders, or for the log, while many are being recorded', async () => {
    const { catalog, group, one } = await groupOfTwo();
    await untilOpen(one);
    let record = (): void => undefined;
    group.at = () => new Promise((resolve) => (record = resolve));
    const order = (key: string) => one.service.placeOrder.place({ ...orderOf(key), deadline: soon() });
    const many = ['a', 'b', 'c', 'd', 'e'].map(order);
    await until(() => catalog.executions.size === 5, 'five are sold');

    const few = [order('f'), order('g')];
    await new Promise((resolve) => setImmediate(resolve));
    expect(catalog.executions.size).toBe(5);
    const third = order('h');
    await until(() => catalog.executions.size === 8, 'three are worth a call');
    const last = order('i');
    group.at = () => undefined;
    record();

    expect((await Promise.all([...many, ...few, third, last])).map(({ kind }) => kind)).toEqual(
      Array(9).fill('placed'),
    );
  });

  it.each([
    { what: 'one', keys: ['a'] },
    { what: 'several', keys: ['a', 'b'] },
    { what: 'two requests for one', keys: ['a', 'a'] },
  ])('are rejected and not placed when the catalog turns out to be down, with $what', async ({ keys }) => {
    const { catalog, group, one } = await groupOfTwo();
    await untilOpen(one);
    catalog.isDown = true;

    const results = await Promise.all(
      keys.map((key) => one.service.placeOrder.place({ ...orderOf(key), deadline: soon() })),
    );
    catalog.isDown = false;

    expect(results.map(({ kind }) => kind)).toEqual(keys.map(() => 'unavailable'));
    expect(await shop(group, orderOf('c'))).toMatchObject({ kind: 'placed', orderNumber: 0 });
    expect(catalog.stock.get('tux')).toBe(9);
  });

  it('are not reported as unplaced if the catalog crashes while selling them, and complete when it is back', async () => {
    const { catalog, group, one } = await groupOfTwo();
    await untilOpen(one);
    catalog.at = (point) => {
      if (point === 'debit.recorded') catalog.isDown = true;
      return catalog.isDown ? 'break' : 'go on';
    };
    const placing = one.service.placeOrder.place({ ...orderOf('a'), deadline: soon() });
    await until(() => !one.service.reachability.isReachable, 'the catalog is given up');
    const late = await one.service.placeOrder.place({ ...orderOf('b'), deadline: soon() });

    catalog.at = () => 'go on';
    catalog.isDown = false;

    expect(late.kind).toBe('unavailable');
    expect(await placing).toMatchObject({ kind: 'placed', orderNumber: 0 });
    expect(await shop(group, orderOf('a'))).toMatchObject({ kind: 'placed', orderNumber: 0 });
    expect(catalog.stock.get('tux')).toBe(9);
  });

  it('reject a different order with the key of a pending one', async () => {
    const { catalog, one } = await groupOfTwo();
    await untilOpen(one);
    const release = catalog.holdCalls();
    const first = one.service.placeOrder.place({ ...orderOf('a'), deadline: soon() });

    const other = await one.service.placeOrder.place({ ...orderOf('a'), quantity: 2, deadline: soon() });
    release();

    expect(other.kind).toBe('key_reused');
    expect(await first).toMatchObject({ kind: 'placed', orderNumber: 0 });
  });
});

describe('orders during a hold', () => {
  it('wait while a client reads the store, once the log contains every sale', async () => {
    const { catalog, group, one } = await groupOfTwo();
    await untilOpen(one);
    const batcher = one.service.leadership.sales!;
    const releaseCalls = catalog.holdCalls();
    const placing = shop(group, orderOf('a'));
    await until(() => one.service.leadership.unrecordedCount === 1, 'the first is pending');

    const held = batcher.hold(60_000);
    const waiting = shop(group, orderOf('b'));
    releaseCalls();

    expect(await held).toBe(true);
    expect(await placing).toMatchObject({ kind: 'placed' });
    expect([one.machine.ledger.soldDigest, catalog.executions.size]).toEqual([catalog.soldDigest, 1]);

    expect(batcher.release()).toBe(true);
    expect(await waiting).toMatchObject({ kind: 'placed' });
  });

  it('resume when a hold expires, and the caller of the hold learns that it expired', async () => {
    const { group, one } = await groupOfTwo();
    await untilOpen(one);
    const batcher = one.service.leadership.sales!;

    await batcher.hold(1);

    expect(await shop(group, orderOf('a'))).toMatchObject({ kind: 'placed' });
    expect(batcher.release()).toBe(false);
  });
});

import { afterEach, describe, expect, it } from '@jest/globals';
import { computedOf, type OrderRequest } from '@toystore/contracts';
import { until } from '@toystore/harness';
import { type CatalogFault, type CatalogPoint, FakeCatalog } from '../testing/fake-catalog.js';
import { type LogPoint, ScriptedGroup } from '../testing/scripted-group.js';
import { shop, untilSessionIsOpen } from '../testing/shopper.js';

/**
 * Goal: an order is placed exactly once, and its shopper gets its number, whichever process fails at whichever step.
 *
 * Method: for one order, inject each possible fault once at each point of its request path. The shopper then retries
 * under the same key until the response is final.
 */
type Point = LogPoint | CatalogPoint;

/** The steps at which a fault is injected. `isIntent`: an earlier release logged the order and left it unfinished. */
const points: readonly { readonly point: Point; readonly isIntent: boolean }[] = [
  { point: 'debit.arrived', isIntent: true },
  { point: 'debit.recorded', isIntent: true },
  { point: 'outcomes.proposed', isIntent: true },
  { point: 'outcomes.committed', isIntent: true },
  { point: 'debit.arrived', isIntent: false },
  { point: 'debit.recorded', isIntent: false },
  { point: 'sales.proposed', isIntent: false },
  { point: 'sales.committed', isIntent: false },
];

const tuxOrder: OrderRequest = { key: 'k', name: 'tux', quantity: 3 };

let group: ScriptedGroup;
afterEach(() => group.end());

async function groupOfThree({ isIntent } = { isIntent: false }) {
  const catalog = new FakeCatalog({ tux: 10, fox: 10 });
  group = new ScriptedGroup(catalog);
  const [one, two, three] = [group.addReplica('order-1'), group.addReplica('order-2'), group.addReplica('order-3')];
  await group.elect(one);
  // Wait for the new leader's initial call to the catalog, so that the injected faults hit only the test's order.
  await untilSessionIsOpen(one);
  return { catalog, one, two, three, isIntent };
}

type Setup = Awaited<ReturnType<typeof groupOfThree>>;

/** Runs `act` the first time that an order reaches the step `point` of its request path. */
function onceAt({ catalog }: Setup, point: Point, act: () => void | CatalogFault | Promise<void>): void {
  let isDone = false;
  const reach = async (reached: Point): Promise<CatalogFault> => {
    if (reached !== point || isDone) return 'go on';
    isDone = true;
    return (await act()) ?? 'go on';
  };
  group.at = async (reached) => void (await reach(reached));
  catalog.at = (reached, batch) => ('debits' in batch || 'orders' in batch ? reach(reached) : 'go on');
}

async function expectExactlyOnce({ catalog, one, isIntent }: Setup, request: OrderRequest = tuxOrder): Promise<void> {
  if (isIntent) {
    group.leaveIntent(request);
    await group.elect(one);
  }
  const result = await shop(group, request);
  await until('all intents have ended', () => {
    group.catchUp();
    return group.replicas.every(({ machine }) => machine.ledger.legacy.openCount === 0);
  });

  expect(result).toMatchObject({ kind: 'placed', orderNumber: 0 });
  const again = await shop(group, request);
  // The fake catalog reports no cost.
  const computed = { ...computedOf(group.replicas[0]?.machine.ledger.findOrder(0) ?? {}), cost: undefined };
  expect(again).toEqual({ kind: 'placed', orderNumber: 0, replayed: true, ...computed });
  for (const { machine } of group.replicas) {
    expect(machine.ledger.ordersFrom(0, 9)).toEqual([
      { number: 0, name: request.name, quantity: request.quantity, ...computed },
    ]);
    expect(machine.ledger.soldDigest).toBe(catalog.soldDigest);
  }
  expect(catalog.stock.get(request.name)).toBe(10 - request.quantity);
  expect([...catalog.executions.values()]).toEqual([1]);
}

describe.each(points)(
  'an order interrupted at the step $point (left unfinished by an earlier release: $isIntent)',
  ({ point, isIntent }) => {
    it('is placed exactly once when the leader crashes', async () => {
      const setup = await groupOfThree({ isIntent });
      onceAt(setup, point, async () => {
        group.crash(setup.one);
        await group.elect(setup.two);
      });

      await expectExactlyOnce(setup);
    });

    it('is placed exactly once when the leader and then its successor crash', async () => {
      const setup = await groupOfThree({ isIntent });
      onceAt(setup, point, async () => {
        group.crash(setup.one);
        await group.elect(setup.two);
        group.crash(setup.two);
        await group.elect(setup.three);
      });

      await expectExactlyOnce(setup);
    });

    it('is placed exactly once when the leader changes and the old leader keeps running', async () => {
      const setup = await groupOfThree({ isIntent });
      onceAt(setup, point, () => group.elect(setup.two));

      await expectExactlyOnce(setup);
    });

    it('is placed exactly once when leadership moves to another replica and back', async () => {
      const setup = await groupOfThree({ isIntent });
      onceAt(setup, point, async () => {
        await group.elect(setup.two);
        await group.elect(setup.one);
      });

      await expectExactlyOnce(setup);
    });

    it('is placed exactly once when all replicas crash and recover from their log', async () => {
      const setup = await groupOfThree({ isIntent });
      onceAt(setup, point, async () => {
        for (const replica of [...group.replicas]) group.crash(replica);
        const restarted = group.addReplica('order-1');
        group.addReplica('order-2');
        await group.elect(restarted);
      });

      await expectExactlyOnce(setup);
    });

    it('is placed exactly once when a second request with the same key arrives, and both get its number', async () => {
      const setup = await groupOfThree({ isIntent });
      let second: ReturnType<typeof shop> | undefined;
      onceAt(setup, point, () => {
        second = shop(group, tuxOrder);
      });

      await expectExactlyOnce(setup);
      expect(await second).toMatchObject({ kind: 'placed', orderNumber: 0 });
    });
  },
);

describe.each(['debit.arrived', 'debit.recorded'] as const)(
  'an order whose call to the catalog fails at the step %s',
  (point) => {
    it.each(
      (['refuse', 'break', 'silence', 'unavailable'] as const).flatMap((fate) => [
        { fate, isIntent: true },
        { fate, isIntent: false },
      ]),
    )(
      'is retried and placed once after the fault $fate (left unfinished by an earlier release: $isIntent)',
      async ({ fate, isIntent }) => {
        const setup = await groupOfThree({ isIntent });
        onceAt(setup, point, () => fate);

        await expectExactlyOnce(setup);
      },
    );
  },
);

describe('a deposed order leader that has not noticed its successor', () => {
  it('does not cause a second sale when both leaders send the same unfinished order to the catalog', async () => {
    const setup = await groupOfThree();
    const { catalog, one, two } = setup;
    const { promise: held, resolve: release } = Promise.withResolvers<void>();
    catalog.at = async (point, batch): Promise<CatalogFault> => {
      if (point === 'debit.arrived' && batch.term === 2) await held;
      return 'go on';
    };
    group.leaveIntent(tuxOrder);
    await group.elect(one);
    const result = one.place(tuxOrder);
    await until('the intent is open', () => one.machine.ledger.legacy.openCount === 1);

    // Make `two` the leader without notifying `one`, which keeps serving and still has a catalog call in flight.
    group.term += 1;
    group.leader = two;
    two.catchUp();
    two.service.leadership.beginTerm({ group: 'orders', term: group.term });
    await until('the new leader has placed it', () => two.machine.ledger.orderCount === 1);
    release();
    one.catchUp();

    expect(await result).toEqual({ kind: 'placed', orderNumber: 0, replayed: false });
    await expectExactlyOnce(setup);
    expect(catalog.highestTerm).toBe(3);
  });
});

describe('the leader of the order service', () => {
  it('steps down and sells nothing when the catalog has already seen a later term', async () => {
    const setup = await groupOfThree();
    const { catalog, one } = setup;
    await catalog.transport.request({
      method: 'POST',
      path: '/debits',
      body: JSON.stringify({ term: 9, settledThrough: 0, debits: [] }),
      deadlineMs: 1_000,
    });

    void one.place(tuxOrder);
    await until('it has left', () => group.leader === undefined);

    expect(one.service.leadership.isServing).toBe(false);
    expect(catalog.stock.get('tux')).toBe(10);
  });
});

describe('the catalog’s deduplication records', () => {
  it('are deleted once the order leader reports that their orders are in its log', async () => {
    const { catalog } = await groupOfThree();
    for (let order = 0; order < 5; order++) await shop(group, { key: `k${order}`, name: 'fox', quantity: 1 });

    expect(catalog.recordedCount).toBe(1);
  });
});

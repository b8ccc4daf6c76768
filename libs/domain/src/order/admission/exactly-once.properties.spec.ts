import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { computedOf, type OrderRequest } from '@toystore/contracts';
import { until } from '@toystore/harness';
import { type CatalogFault, FakeCatalog } from '../testing/fake-catalog.js';
import { ScriptedGroup } from '../testing/scripted-group.js';
import { shop } from '../testing/shopper.js';

/**
 * Goal: with many concurrent shoppers that each send their order twice, and with faults at any step, every key gets one
 * outcome, placed orders match the catalog's sales, order numbers have no gaps and all replicas are equal.
 *
 * Method: each time the test reaches a point where a fault can occur, it takes the next item from a random list. When
 * the list is used up, no more faults are injected.
 */
type Fate = 'nothing' | 'leader dies' | 'leader changes' | 'a replica returns' | CatalogFault;

const fate = fc.constantFrom<Fate>(
  'nothing',
  'leader dies',
  'leader changes',
  'a replica returns',
  'refuse',
  'break',
  'silence',
  'unavailable',
);

const anyOrder = fc.record({
  key: fc.nat(9).map((key) => `k${key}`),
  name: fc.constantFrom('tux', 'fox', 'unicorn'),
  quantity: fc.integer({ min: 1, max: 4 }),
});

class Faults {
  private reached = 0;

  constructor(
    private readonly group: ScriptedGroup,
    private readonly fates: readonly Fate[],
  ) {}

  async next(): Promise<CatalogFault> {
    const fate = this.fates[this.reached++] ?? 'nothing';
    const { group } = this;
    switch (fate) {
      case 'nothing':
        return 'go on';
      case 'leader dies':
        if (group.replicas.length < 2) return 'go on';
        if (group.leader !== undefined) group.crash(group.leader);
        await this.electOne();
        return 'go on';
      case 'leader changes':
        await this.electOne();
        return 'go on';
      case 'a replica returns': {
        const returned = group.addReplica(`order-${this.reached}`);
        const [other] = group.replicas;
        if (other !== undefined && this.reached % 2 === 0) returned.installSnapshotOf(other);
        return 'go on';
      }
      default:
        return fate;
    }
  }

  async electOne(): Promise<void> {
    const replica = this.group.replicas[this.reached % this.group.replicas.length];
    if (replica !== undefined) await this.group.elect(replica);
  }
}

const ordersOf = (hasIntents: boolean) =>
  fc.property(fc.array(anyOrder, { minLength: 1, maxLength: 12 }), fc.array(fate, { maxLength: 40 }), (orders, fates) =>
    placeAll(orders, fates, hasIntents),
  );

describe('concurrent orders under random crashes, leader changes and catalog faults', () => {
  it.each([true, false])(
    'are placed exactly once and numbered without gaps (the log starts with unfinished orders from an earlier release: %s)',
    async (hasIntents) => {
      await fc.assert(ordersOf(hasIntents), { numRuns: 60, endOnFailure: true });
    },
    120_000,
  );

  it("are placed exactly once even if an old leader's term ends only after a later term has begun", async () => {
    await fc.assert(ordersOf(true), { seed: 7393692, path: '876', numRuns: 1, endOnFailure: true });
  }, 120_000);

  it('are placed exactly once even if a re-elected leader resigns because its earlier term is fenced', async () => {
    await fc.assert(ordersOf(true), { seed: 762724896, path: '15', numRuns: 1, endOnFailure: true });
  }, 120_000);
});

async function placeAll(orders: readonly OrderRequest[], fates: readonly Fate[], hasIntents: boolean): Promise<void> {
  const catalog = new FakeCatalog({ tux: 9, fox: 9 });
  const group = new ScriptedGroup(catalog);
  const faults = new Faults(group, fates);
  group.at = async () => void (await faults.next());
  group.onResigned = () => faults.electOne();
  catalog.at = () => faults.next();
  const first = group.addReplica('order-a');
  group.addReplica('order-b');
  group.addReplica('order-c');
  if (hasIntents) for (const each of orders) group.leaveIntent(each);
  try {
    await group.elect(first);
    const results = await Promise.all([...orders, ...orders].map((each) => shop(group, each)));
    await until('all orders have ended', () => {
      group.catchUp();
      const isRecorded = group.leader?.service.leadership.unrecordedCount === 0;
      return isRecorded && group.replicas.every(({ machine }) => machine.ledger.legacy.openCount === 0);
    });

    for (const [position, each] of orders.entries()) {
      const [one, two] = [results[position], results[position + orders.length]];
      expect({ ...one, replayed: true }).toEqual({ ...two, replayed: true });
      if (one?.kind === 'placed') {
        expect(group.leader?.machine.ledger.findOrder(one.orderNumber)).toEqual({
          number: one.orderNumber,
          name: each.name,
          quantity: each.quantity,
          ...computedOf(one),
          cost: undefined,
        });
      }
    }
    const ledger = group.leader?.machine.ledger;
    const keys = new Map(orders.map((each, position) => [each.key, results[position]]));
    const numbers = new Set(results.flatMap((result) => (result.kind === 'placed' ? [result.orderNumber] : [])));
    expect([...numbers].sort((a, b) => a - b)).toEqual([...numbers].map((_, position) => position));
    expect(ledger?.orderCount).toBe(numbers.size);
    expect(numbers.size).toBeLessThanOrEqual(keys.size);
    expect(new Set(group.replicas.map(({ machine }) => machine.ledger.hash)).size).toBe(1);
    expect(ledger?.soldDigest).toBe(catalog.soldDigest);
    expect([...catalog.executions.values()].every((times) => times === 1)).toBe(true);
    for (const left of catalog.stock.values()) expect(left).toBeGreaterThanOrEqual(0);
  } finally {
    group.end();
  }
}

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { logVersionMin, type OrderRequest } from '@toystore/contracts';
import { FakeCatalog } from '../testing/fake-catalog.js';
import { ScriptedGroup, type ScriptedReplica } from '../testing/scripted-group.js';
import { shop } from '../testing/shopper.js';

let catalog: FakeCatalog;
let group: ScriptedGroup;
let one: ScriptedReplica;
let two: ScriptedReplica;

beforeEach(() => {
  catalog = new FakeCatalog({ tux: 5_000 });
  catalog.prices.set('tux', 2_599);
  group = new ScriptedGroup(catalog);
  [one, two] = [group.addReplica('order-1'), group.addReplica('order-2')];
});
afterEach(() => group.end());

const order = (key: string): OrderRequest => ({ key, name: 'tux', quantity: 3 });

async function costOf(key: string): Promise<number | undefined> {
  const result = await shop(group, order(key));
  if (result.kind !== 'placed') throw new Error(result.detail);
  return result.cost;
}

describe('the cost of an order', () => {
  it('is recorded from the very first order of a new shop, and needs no newer log format version', async () => {
    await group.elect(one);

    expect(await costOf('a')).toBe(77.97);

    expect([group.commandsNeeded, catalog.logVersion]).toEqual([logVersionMin, logVersionMin]);
  });

  it('is unchanged when the order is retried after a price change, at a leader restored from a snapshot', async () => {
    await group.elect(one);
    await costOf('a');
    catalog.prices.set('tux', 10);
    await costOf('b');

    two.installSnapshotOf(one);
    await group.elect(two);

    expect(await shop(group, order('a'))).toMatchObject({ replayed: true, cost: 77.97 });
    expect(await shop(group, order('b'))).toMatchObject({ replayed: true, cost: 0.3 });
  });

  it('uses the price at the time of the sale when the leader crashes before logging it and the price changes', async () => {
    await group.elect(one);
    catalog.at = async (point, batch) => {
      if (point !== 'debit.recorded' || !('orders' in batch) || !one.isAlive) return 'go on';
      catalog.prices.set('tux', 10);
      group.crash(one);
      await group.elect(two);
      return 'break';
    };

    expect(await costOf('a')).toBe(77.97);

    expect([one.isAlive, two.machine.ledger.orderCount]).toEqual([false, 1]);
  });

  it('is recorded for new orders even if older orders have no cost and a replica is down', async () => {
    group.crash(two);
    catalog.prices.clear();
    await group.elect(one);
    await costOf('old');

    catalog.prices.set('tux', 2_599);

    expect([await costOf('new'), await costOf('old')]).toEqual([77.97, undefined]);
  });
});

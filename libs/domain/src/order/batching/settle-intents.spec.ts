import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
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

/** Records the debit ids in each call to the catalog, and injects the given faults into the first calls. */
function watchDebits(...fates: 'break'[]) {
  const calls: number[][] = [];
  catalog.at = (point, batch) => {
    if (point !== 'debit.recorded' || !('debits' in batch)) return 'go on';
    calls.push(batch.debits.map(({ intent }) => intent));
    return fates.shift() ?? 'go on';
  };
  return calls;
}

describe('orders that release 0.1.0 has logged but not yet debited from the stock', () => {
  it('are completed when the catalog is reachable again, and their clients receive the order numbers', async () => {
    group.leaveIntent(orderOf('old'));
    catalog.isDown = true;
    await group.elect(one);
    await until('the catalog is given up', () => !one.service.reachability.isReachable);

    catalog.isDown = false;

    expect(await shop(group, orderOf('old'))).toMatchObject({ kind: 'placed', orderNumber: 0 });
    expect(await shop(group, orderOf('new'))).toMatchObject({ kind: 'placed', orderNumber: 1 });
    expect(catalog.stock.get('tux')).toBe(4_998);
  });

  it('are sent to the catalog for debiting in batches, oldest first, and a failed batch is sent again', async () => {
    const ids = Array.from({ length: 300 }, (_, offset) => offset + 1);
    for (const id of ids) group.leaveIntent(orderOf(`k${id}`));
    const calls = watchDebits('break');

    await group.elect(one);
    await until('all are placed', () => one.machine.ledger.orderCount === 300);

    expect(calls).toEqual([ids.slice(0, 256), ids.slice(0, 256), ids.slice(256)]);
    expect([catalog.stock.get('tux'), catalog.recordedCount]).toEqual([4_700, 44]);
  });

  it('are not resent to the catalog by the next leader once they are completed', async () => {
    group.leaveIntent(orderOf('old'));
    const calls = watchDebits();
    await group.elect(one);
    await shop(group, orderOf('old'));

    await group.elect(two);
    await shop(group, orderOf('new'));

    expect(calls).toEqual([[1]]);
  });

  it('stay unfinished, without blocking other orders, if the catalog can no longer tell whether it debited them', async () => {
    const body = JSON.stringify({ term: 0, settledThrough: 1, debits: [] });
    await catalog.transport.request({ method: 'POST', path: '/debits', body, deadlineMs: 60_000 });
    for (const key of ['strange', 'old']) group.leaveIntent(orderOf(key));

    await group.elect(one);

    expect(await shop(group, orderOf('old'))).toMatchObject({ kind: 'placed' });
    expect(await shop(group, orderOf('new'))).toMatchObject({ kind: 'placed' });
    expect(one.machine.ledger.legacy.openIntents()).toMatchObject([{ key: 'strange' }]);
  });
});

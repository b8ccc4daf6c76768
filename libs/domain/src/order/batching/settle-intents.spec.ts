import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { logVersionMax } from '@toystore/contracts';
import { FakeCatalog } from '../testing/fake-catalog.js';
import { ScriptedGroup, type ScriptedReplica } from '../testing/scripted-group.js';
import { shop, until, untilSessionIsOpen } from '../testing/shopper.js';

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

describe('orders that an earlier release has logged but not yet debited from the stock', () => {
  it('are completed when the catalog is reachable again, and their clients receive the order numbers', async () => {
    group.leaveIntent(orderOf('old'));
    catalog.isDown = true;
    await group.elect(one);
    await until(() => !one.service.reachability.isReachable, 'the catalog is given up');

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
    await until(() => one.machine.ledger.orderCount === 300, 'all are placed');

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

describe('an order leader whose catalog runs a release that is too old for the current sales protocol', () => {
  it('logs a warning, and rejects orders without writing any entry until the catalog is upgraded', async () => {
    const warn = jest.spyOn(Logger.prototype, 'warn');
    catalog.knownVersion = 0;
    await group.elect(one);

    const result = await one.place(orderOf('a'));

    expect(result).toMatchObject({ kind: 'unavailable' });
    expect(warn).toHaveBeenCalledWith(
      expect.stringMatching(/a catalog is too old.*previous release \(0\.10\.0\).*or are stopped first/),
    );
    expect(group.entries).toEqual([]);
    catalog.knownVersion = 5;
    await untilSessionIsOpen(one);
    expect(await shop(group, orderOf('a'))).toMatchObject({ kind: 'placed' });
  });
});

describe('the readiness check of an order replica', () => {
  it.each([0, 2, 3])(
    'fails while another running replica is too old, so that a rolling upgrade stops early (that replica supports log format %d)',
    async (version) => {
      await group.elect(one);
      await shop(group, orderOf('a'));
      two.knownVersion = version;

      await one.logVersion.upgradeBlockerFor(logVersionMax);
      expect(one.logVersion.readiness).toEqual({ ready: false, reason: expect.stringMatching('order-2 is too old') });

      group.crash(two);
      await one.logVersion.upgradeBlockerFor(logVersionMax);
      expect(one.logVersion.readiness).toEqual({ ready: true });
    },
  );
});

import { afterEach, describe, expect, it } from '@jest/globals';
import { FakeCatalog } from '../testing/fake-catalog.js';
import { ScriptedGroup } from '../testing/scripted-group.js';
import { shop, untilSessionIsOpen } from '../testing/shopper.js';
import { admissionOptionsDefault } from './admission-options.js';
import { KeyBudget } from './key-budget.js';

describe('KeyBudget (limits the memory used for idempotency keys)', () => {
  it('accepts every order below the memory limit, and still one per second at the limit, because old keys expire only when the log advances', () => {
    const ledger = { keyBytes: 99 };
    const budget = new KeyBudget(ledger, 100);

    expect([0, 0, 0].map((now) => budget.takesOneMore(now))).toEqual([true, true, true]);
    ledger.keyBytes = 100;
    expect([5, 6, 1_004, 1_005, 1_006].map((now) => budget.takesOneMore(now))).toEqual([
      true,
      false,
      false,
      true,
      false,
    ]);
  });
});

describe('an order leader whose memory for idempotency keys is full', () => {
  let group: ScriptedGroup;

  afterEach(() => group.end());

  async function storeWithFullMemory() {
    const catalog = new FakeCatalog({ tux: 100 });
    group = new ScriptedGroup(catalog, { ...admissionOptionsDefault, keyBytesMax: 1 });
    const leader = group.addReplica('order-1');
    await group.elect(leader);
    await untilSessionIsOpen(leader);
    await shop(group, { key: 'first', name: 'tux', quantity: 1 });
    const place = (key: string) => leader.place({ key, name: 'tux', quantity: 1 });
    return { catalog, place };
  }

  it('rejects excess new orders as overloaded, names memory as the reason, and sells nothing for them', async () => {
    const { catalog, place } = await storeWithFullMemory();

    const results = await Promise.all(['a', 'b', 'c', 'd', 'e'].map(place));

    const rejected = results.filter(({ kind }) => kind === 'overloaded');
    expect(rejected.length).toBeGreaterThan(0);
    expect(rejected[0]).toMatchObject({ detail: expect.stringContaining('memory'), retryAfterMs: 60_000 });
    expect(catalog.stock.get('tux')).toBe(100 - 1 - (results.length - rejected.length));
  });

  it('still replays the response for an idempotency key that it has stored', async () => {
    const { place } = await storeWithFullMemory();

    const results = await Promise.all(['a', 'b', 'first', 'first'].map(place));

    expect(results.slice(2)).toMatchObject([
      { kind: 'placed', orderNumber: 0, replayed: true },
      { kind: 'placed', orderNumber: 0, replayed: true },
    ]);
  });
});

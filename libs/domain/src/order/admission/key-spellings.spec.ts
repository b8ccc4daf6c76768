import { describe, expect, it } from '@jest/globals';
import type { OrderCommand } from '../ledger/order-command.js';
import { hash64 } from '../ledger/state-hash.js';
import { FakeCatalog } from '../testing/fake-catalog.js';
import { ScriptedGroup } from '../testing/scripted-group.js';
import { shop } from '../testing/shopper.js';

describe('an order whose idempotency key may be sent quoted or unquoted', () => {
  it.each([
    { keys: ['k'], stored: ['k'] },
    { keys: ['"k"'], stored: ['"k"'] },
    { keys: ['"k"', 'k', '"k"', 'k'], stored: ['"k"'] },
    { keys: ['k', '"k"'], stored: ['k'] },
    { keys: ['k', '"my key"'], stored: ['k', '"my key"'] },
  ])(
    'is logged once, with the spelling of the key that arrived first: concurrent requests with $keys are logged as $stored',
    async ({ keys, stored }) => {
      const group = new ScriptedGroup(new FakeCatalog({ tux: 9 }));
      await group.elect(group.addReplica('order-a'));

      await Promise.all(keys.map((key) => shop(group, { key, name: 'tux', quantity: 1 })));
      group.end();

      const sales = group.entries.flatMap(({ command }) => (command.kind === 'sales' ? command.sales : []));
      expect(sales.map(({ key }) => key)).toEqual(stored);
    },
  );

  it.each([
    ['k', 0],
    ['"k"', 1],
  ])(
    'is looked up by its exact spelling (%s) if an old log already stores the two spellings as separate orders',
    async (key, orderNumber) => {
      const group = new ScriptedGroup(new FakeCatalog({ tux: 9 }));
      const order = { fingerprint: hash64('1 tux'), name: 'tux', quantity: 1 };
      const commands: OrderCommand[] = [
        { kind: 'intent', key: 'k', ...order },
        { kind: 'intent', key: '"k"', ...order },
        { kind: 'outcomes', outcomes: [1, 2].map((intent) => ({ intent, result: 'sold' })) },
      ];
      group.entries.push(...commands.map((command, place) => ({ index: place + 1, term: 1, time: 1_000, command })));
      await group.elect(group.addReplica('order-a'));

      const result = await shop(group, { key, name: 'tux', quantity: 1 });
      group.end();

      expect(result).toMatchObject({ kind: 'placed', orderNumber, replayed: true });
    },
  );

  it('is placed only once for the quoted and the unquoted key, even when both arrive concurrently', async () => {
    const group = new ScriptedGroup(new FakeCatalog({ tux: 9 }));
    const replica = group.addReplica('order-a');
    await group.elect(replica);
    const order = (key: string) => shop(group, { key, name: 'tux', quantity: 1 });

    const results = await Promise.all([order('k'), order('"k"')]);
    results.push(await order('"k"'), await order('k'));
    group.end();

    expect(results).toMatchObject(Array(4).fill({ kind: 'placed', orderNumber: 0 }));
    expect(replica.machine.ledger.orderCount).toBe(1);
  });
});

import { describe, expect, it } from '@jest/globals';
import { fingerprintOf } from './hashed-facts.js';
import type { OrderCommand } from './order-command.js';
import { OrderLedger } from './order-ledger.js';

const fox = { key: 'b', fingerprint: 'd5e1f9a67c3b2048', name: 'fox', quantity: 2 };

/** One entry of each kind that carries an order, with the state hash that earlier releases compute after it. */
const log: readonly { readonly command: OrderCommand; readonly hash: string }[] = [
  {
    command: { kind: 'intent', key: 'a', fingerprint: 'b19769de381accc8', name: 'tux', quantity: 3 },
    hash: 'e0dccf10739ca227',
  },
  {
    command: { kind: 'outcomes', outcomes: [{ intent: 1, result: 'sold' }], version: '3;41' },
    hash: '56fb739fbc73ec13',
  },
  {
    command: { kind: 'sales', first: 1, sales: [{ ...fox, outcome: 'sold' }], version: '3;42' },
    hash: '67f205523a3eaaed',
  },
];

describe('hashes of the order ledger', () => {
  it('the state hash after each kind of log entry equals the hash that earlier releases compute', () => {
    const ledger = new OrderLedger();

    const hashes = log.map(({ command }, offset) => {
      ledger.apply({ index: offset + 1, time: 1_000 * offset, command });
      return ledger.hash;
    });

    expect(hashes).toEqual(log.map(({ hash }) => hash));
  });

  it('the hash of an order’s toy and quantity (fingerprintOf) equals the one that earlier releases compute', () => {
    expect(fingerprintOf({ name: 'tux', quantity: 3 })).toBe('b19769de381accc8');
  });
});

import { describe, expect, it } from '@jest/globals';
import { OrderLedger } from '../order-ledger.js';

const stored = {
  version: 1,
  lastIndex: 9,
  soldDigest: '942a5e12dd2e93c2',
  hash: 'e1e0b6fd6b0c9122',
  names: ['tux', 'unicorn 🦄', 'fox'],
  orders: [0, 3, 1, 70000, 2, 5],
  open: [
    { intent: 5, key: 'k4', fingerprint: '20123456789abcde', name: 'lego', quantity: 2 },
    { intent: 8, key: 'k6', fingerprint: '60123456789abcde', name: 'fox', quantity: 6 },
  ],
  finished: [
    ['0b2f8a52-6f0f-4a53-9d7e-5f8b1f0f2c11', '30123456789abcde', 0, 1764000000028, '1764000000000;12'],
    ['"quoted key"', '700000123456789abcde', 1, 1764000000028, '1764000000000;12'],
    ['k3', '10123456789abcde', 'insufficient_stock', 1764000000042],
    ['k5', '50123456789abcde', 2, 1764000000063],
  ],
};

describe('an OrderLedger snapshot in format version 1', () => {
  it('is restored completely, and survives another snapshot and restore', () => {
    const ledger = new OrderLedger();
    ledger.restore(stored);
    const copy = new OrderLedger();
    copy.restore(JSON.parse(JSON.stringify(ledger.snapshot())));

    for (const each of [ledger, copy]) {
      expect(each.hash).toBe(stored.hash);
      expect(each.recomputeHash()).toBe(stored.hash);
      expect(each.soldDigest).toBe(stored.soldDigest);
      expect(each.ordersFrom(0, 9)).toEqual([
        { number: 0, name: 'tux', quantity: 3 },
        { number: 1, name: 'unicorn 🦄', quantity: 70000 },
        { number: 2, name: 'fox', quantity: 5 },
      ]);
      expect(each.legacy.openIntents()).toEqual(stored.open);
      expect(each.legacy.settledThrough).toBe(4);
      expect(each.lookup('"quoted key"', '700000123456789abcde')).toEqual({
        kind: 'finished',
        settlement: { kind: 'placed', number: 1, version: '1764000000000;12' },
      });
      expect(each.lookup('k3', '10123456789abcde')).toMatchObject({ settlement: { reason: 'insufficient_stock' } });
    }
  });

  it('is rejected when its contents do not match its hash', () => {
    expect(() => new OrderLedger().restore({ ...stored, orders: [0, 3, 1, 70000, 2, 6] })).toThrow(/hashes to/);
  });
});

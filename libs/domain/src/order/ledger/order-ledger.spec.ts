import { describe, expect, it } from '@jest/globals';
import { addToSoldDigest, emptySoldDigest } from '@toystore/contracts';
import type { Applied, DebitOutcome, OrderCommand } from './order-command.js';
import { OrderLedger } from './order-ledger.js';

const hourMs = 3_600_000;

/** A ledger with its own log. Indexes increase by one, and the test sets the time. */
function ledgerWithLog(ledger = new OrderLedger()) {
  let index = 0;
  let time = 1_000;
  const apply = (command: OrderCommand): Applied => ledger.apply({ index: ++index, time, command });
  return {
    ledger,
    apply,
    wait: (ms: number) => void (time += ms),
    skipEntries: (count: number) => void (index += count),
    intent: (key: string, name = 'tux', quantity = 1) =>
      apply({ kind: 'intent', key, fingerprint: `${name}/${quantity}`, name, quantity }).result,
    outcome: (intent: number, result: DebitOutcome = 'sold') =>
      apply({ kind: 'outcomes', outcomes: [{ intent, result }] }),
  };
}

describe('OrderLedger applying an intent (a logged order request that awaits its outcome)', () => {
  it('uses the index of the log entry as the id of the request', () => {
    const { intent, skipEntries, ledger } = ledgerWithLog();

    skipEntries(4);
    const result = intent('a');

    expect(result).toEqual({ kind: 'opened', intent: 5 });
    expect(ledger.legacy.openIntents()[0]).toMatchObject({ key: 'a', name: 'tux', quantity: 1 });
  });

  it('returns the id of the pending request, and opens no second one, when its idempotency key is repeated', () => {
    const { intent, ledger } = ledgerWithLog();
    intent('a');

    const second = intent('a');

    expect(second).toEqual({ kind: 'joined', intent: 1 });
    expect(ledger.legacy.openCount).toBe(1);
  });

  it('returns the original outcome when the idempotency key of a finished request is repeated', () => {
    const { intent, outcome, ledger } = ledgerWithLog();
    intent('a');
    outcome(1);

    const second = intent('a');

    expect(second).toEqual({ kind: 'finished', settlement: { kind: 'placed', number: 0 } });
    expect(ledger.legacy.openCount).toBe(0);
  });

  it.each([
    ['open', false],
    ['finished', true],
  ])(
    'reports a conflict when the idempotency key of a request that is %s is reused with another body',
    (_state, finish) => {
      const { intent, outcome, ledger } = ledgerWithLog();
      intent('a', 'tux', 1);
      if (finish) outcome(1);

      const second = intent('a', 'tux', 2);

      expect(second).toEqual({ kind: 'conflict' });
      expect(ledger.lookup('a', 'tux/2')).toEqual({ kind: 'conflict' });
      expect(ledger.legacy.openCount).toBe(finish ? 0 : 1);
    },
  );
});

describe('OrderLedger applying the outcome of an order request', () => {
  it('numbers orders from 0 in the order in which their outcomes are applied, not the order of the requests', () => {
    const { intent, outcome, ledger } = ledgerWithLog();
    intent('a', 'tux');
    intent('b', 'fox');

    outcome(2);
    outcome(1);

    expect(ledger.ordersFrom(0, 10)).toEqual([
      { number: 0, name: 'fox', quantity: 1 },
      { number: 1, name: 'tux', quantity: 1 },
    ]);
  });

  it('keeps the first outcome of a request and ignores a later one', () => {
    const { intent, outcome, ledger } = ledgerWithLog();
    intent('a');
    outcome(1, 'insufficient_stock');

    const second = outcome(1, 'sold');

    expect(second).toEqual({ result: { kind: 'settled', count: 0 }, settled: [] });
    expect(ledger.orderCount).toBe(0);
    expect(ledger.lookup('a', 'tux/1')).toEqual({
      kind: 'finished',
      settlement: { kind: 'refused', reason: 'insufficient_stock' },
    });
  });

  it('uses no order number for a rejected request', () => {
    const { intent, outcome, ledger } = ledgerWithLog();
    intent('a');
    intent('b');

    outcome(1, 'unknown_product');
    const placed = outcome(2, 'sold');

    expect(placed.settled).toEqual([
      { digestId: 2, key: 'b', fingerprint: 'tux/1', settlement: { kind: 'placed', number: 0 } },
    ]);
    expect(ledger.orderCount).toBe(1);
  });

  it('ignores an outcome whose id belongs to no request', () => {
    const { outcome, ledger } = ledgerWithLog();

    outcome(77);

    expect(ledger.orderCount).toBe(0);
  });

  it('updates the digest of sales and the units sold per product, leaving out rejected requests', () => {
    const { intent, outcome, ledger } = ledgerWithLog();
    intent('a', 'tux', 3);
    intent('b', 'fox', 2);
    intent('c', 'tux', 4);
    intent('d', 'tux', 9);
    outcome(3);
    outcome(1);
    outcome(2);
    outcome(4, 'insufficient_stock');

    const sales = [
      { intent: 1, name: 'tux', quantity: 3 },
      { intent: 2, name: 'fox', quantity: 2 },
      { intent: 3, name: 'tux', quantity: 4 },
    ];
    expect(ledger.soldDigest).toBe(sales.reduce(addToSoldDigest, emptySoldDigest));
    expect(ledger.soldByProduct()).toEqual([
      { name: 'fox', quantity: 2 },
      { name: 'tux', quantity: 7 },
    ]);
  });
});

describe('OrderLedger.settledThrough (the log index up to which every order request has an outcome)', () => {
  it('is one less than the log index of the oldest pending order request', () => {
    const { intent, outcome, ledger } = ledgerWithLog();
    intent('a');
    intent('b');
    intent('c');

    outcome(2);

    expect(ledger.legacy.settledThrough).toBe(0);
    outcome(1);
    expect(ledger.legacy.settledThrough).toBe(2);
  });

  it('is the index of the last applied entry when no order request is pending', () => {
    const { intent, outcome, ledger } = ledgerWithLog();
    intent('a');

    outcome(1);

    expect(ledger.legacy.settledThrough).toBe(2);
  });
});

describe('idempotency keys in OrderLedger', () => {
  it('are remembered for 25 hours after the order’s outcome, measured by log timestamps', () => {
    const { intent, outcome, wait, ledger } = ledgerWithLog();
    intent('a');
    wait(30 * hourMs);
    outcome(1);

    wait(25 * hourMs - 1);
    intent('other');

    expect(ledger.lookup('a', 'tux/1').kind).toBe('finished');
  });

  it('can be used for a new order 25 hours after the first order’s outcome', () => {
    const { intent, outcome, wait, ledger } = ledgerWithLog();
    intent('a');
    outcome(1);

    wait(25 * hourMs);
    const again = intent('a');

    expect(again).toEqual({ kind: 'opened', intent: 3 });
    expect(ledger.orderCount).toBe(1);
  });

  it('never expire while their order request is pending', () => {
    const { intent, wait } = ledgerWithLog();
    intent('a');

    wait(1_000 * hourMs);
    const again = intent('a');

    expect(again).toEqual({ kind: 'joined', intent: 1 });
  });
});

describe('OrderLedger applying a batch of sales', () => {
  it('expires no idempotency key for an empty batch, so that the state hash of imported data still matches its export', () => {
    const { apply, wait, ledger } = ledgerWithLog();
    apply({ kind: 'sales', first: 1, sales: [sale('a')] });
    const { hash } = ledger;
    wait(26 * hourMs);

    apply({ kind: 'sales', first: 2, sales: [] });
    expect(ledger.hash).toBe(hash);

    apply({ kind: 'sales', first: 2, sales: [sale('b')] });
    expect(ledger.keyCount).toBe(1);
  });

  const sale = (key: string, outcome: DebitOutcome = 'sold') =>
    ({ key, fingerprint: 'tux/1', name: 'tux', quantity: 1, outcome }) as const;

  it('places all orders of the batch with one log entry, and finds each by its idempotency key', () => {
    const { ledger, apply } = ledgerWithLog();

    const { settled } = apply({
      kind: 'sales',
      first: 1,
      sales: [sale('a'), sale('b', 'insufficient_stock'), sale('c')],
      version: '3;41',
    });

    expect(settled).toEqual([
      { digestId: -1, key: 'a', fingerprint: 'tux/1', settlement: { kind: 'placed', number: 0, version: '3;41' } },
      { digestId: -2, key: 'b', fingerprint: 'tux/1', settlement: { kind: 'refused', reason: 'insufficient_stock' } },
      { digestId: -3, key: 'c', fingerprint: 'tux/1', settlement: { kind: 'placed', number: 1, version: '3;41' } },
    ]);
    expect(ledger.lookup('c', 'tux/1')).toEqual({ kind: 'finished', settlement: settled[2]?.settlement });
    expect([ledger.orderCount, ledger.salesThrough]).toEqual([2, 3]);
  });

  it('counts each sale once, however often and in whichever batches it is proposed', () => {
    const { ledger, apply } = ledgerWithLog();
    apply({ kind: 'sales', first: 1, sales: [sale('a'), sale('b')] });
    const { hash } = ledger;

    const repeated = apply({ kind: 'sales', first: 1, sales: [sale('a')] });
    const hashAfterRepetition = ledger.hash;
    const longer = apply({ kind: 'sales', first: 2, sales: [sale('b'), sale('c')] });

    expect(repeated.settled).toEqual([]);
    expect(hashAfterRepetition).toBe(hash);
    expect(longer.settled.map(({ key }) => key)).toEqual(['c']);
  });

  it('stores in its snapshot which sales were already applied, and whether there was any `sales` entry', () => {
    const { ledger, apply, intent, outcome } = ledgerWithLog();
    const copy = new OrderLedger();
    const restoreCopy = () => {
      copy.restore(JSON.parse(JSON.stringify(ledger.snapshot())));
      return [copy.hash, copy.salesThrough];
    };
    intent('old');
    outcome(1);
    const { hash } = ledger;

    expect(restoreCopy()).toEqual([hash, undefined]);
    apply({ kind: 'sales', first: 1, sales: [] });
    expect(restoreCopy()).toEqual([hash, 0]);
    apply({ kind: 'sales', first: 1, sales: [sale('a')] });
    expect(restoreCopy()).toEqual([ledger.hash, 1]);
  });
});

describe('OrderLedger snapshots', () => {
  function busyLedger() {
    const log = ledgerWithLog();
    log.intent('a', 'tux', 3);
    log.intent('b', 'fox', 2);
    log.intent('c', 'unicorn', 1);
    log.outcome(2);
    log.outcome(3, 'unknown_product');
    return log;
  }

  it('restore an equal ledger after a round trip through JSON', () => {
    const { ledger } = busyLedger();

    const copy = new OrderLedger();
    copy.restore(JSON.parse(JSON.stringify(ledger.snapshot())));

    expect(copy.hash).toBe(ledger.hash);
    expect(copy.snapshot()).toEqual(ledger.snapshot());
    expect(copy.legacy.settledThrough).toBe(0);
    expect(copy.lookup('b', 'fox/2')).toEqual({ kind: 'finished', settlement: { kind: 'placed', number: 0 } });
    expect(copy.lookup('c', 'unicorn/1')).toMatchObject({ settlement: { reason: 'unknown_product' } });
  });

  it('preserve the catalog version of each sale, which a retry of the order also receives', () => {
    const { ledger, intent, apply } = ledgerWithLog();
    const plain = ledgerWithLog();
    for (const log of [{ intent, apply }, plain]) for (const key of ['a', 'b']) log.intent(key);
    const outcomes = [
      { intent: 1, result: 'sold' },
      { intent: 2, result: 'insufficient_stock' },
    ] as const;
    apply({ kind: 'outcomes', outcomes, version: '3;41' });
    plain.apply({ kind: 'outcomes', outcomes });

    const copy = new OrderLedger();
    copy.restore(JSON.parse(JSON.stringify(ledger.snapshot())));

    expect(copy.lookup('a', 'tux/1')).toEqual({
      kind: 'finished',
      settlement: { kind: 'placed', number: 0, version: '3;41' },
    });
    expect(copy.lookup('b', 'tux/1')).toEqual({
      kind: 'finished',
      settlement: { kind: 'refused', reason: 'insufficient_stock' },
    });
    expect([copy.hash === ledger.hash, plain.ledger.hash === ledger.hash]).toEqual([true, false]);
  });

  it('replace the ledger’s whole previous state when they are restored', () => {
    const { ledger } = busyLedger();
    const other = ledgerWithLog();
    other.intent('z', 'lego', 9);
    other.outcome(1);

    other.ledger.restore(ledger.snapshot());

    expect(other.ledger.hash).toBe(ledger.hash);
    expect(other.ledger.soldByProduct()).toEqual([{ name: 'fox', quantity: 2 }]);
  });

  it('are rejected when their format version is unknown', () => {
    expect(() => new OrderLedger().restore({ version: 4 })).toThrow(/version 1 to 3/);
  });
});

describe('the state hash of OrderLedger', () => {
  it('differs between two ledgers that differ only in the quantity of one order request', () => {
    const one = ledgerWithLog();
    const two = ledgerWithLog();
    one.intent('a', 'tux', 1);
    two.intent('a', 'tux', 2);

    expect(one.ledger.hash).not.toBe(two.ledger.hash);
  });

  it('does not change when a duplicate request or outcome is applied', () => {
    const { ledger, intent, outcome } = ledgerWithLog();
    intent('a');
    outcome(1);
    const before = ledger.hash;

    intent('a');
    outcome(1);

    expect(ledger.hash).toBe(before);
  });
});

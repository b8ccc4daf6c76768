import { describe, expect, it } from '@jest/globals';
import type { RequirementId, RequirementResult } from '@toystore/report';
import { Prng } from '../random/prng.js';
import { type ModelOptions, type PlantedBug, simulateHistory } from '../testing/model-store.js';
import { checkHistory } from './check-history.js';
import { HistoryLog } from './history-log.js';
import type { History, OrderEvent, ReadEvent, RestockRule } from './history.js';

const soldOut: RestockRule = { kind: 'sold-out' };
const never: RestockRule = { kind: 'never' };
const seeds = (count: number): number[] => Array.from({ length: count }, (_, seed) => seed);
const failures = (results: readonly RequirementResult[]): readonly RequirementResult[] =>
  results.filter(({ status }) => status === 'failed');
const statusOf = (history: History, id: RequirementId, rule: RestockRule = soldOut): string | undefined =>
  checkHistory(history, rule).find((result) => result.id === id)?.status;

function correctStore(seed: number, restock: ModelOptions['restock']): ModelOptions {
  const prng = Prng.forPart(seed, 1);
  const pick = <T>(...choices: T[]): T => choices[prng.below(choices.length)] as T;
  const stock = restock === 'when-low' ? pick(20, 100) : pick(3, 20, 100);
  return {
    seed,
    restock,
    stock,
    // These policies refill a toy before it sells out. `checkHistory` then requires a refill to its highest stock.
    level: restock === 'top-up' || restock === 'when-low' ? stock : pick(stock, 2, 7, 100),
    clients: pick(1, 2, 5, 12),
    visits: pick(5, 40),
    toys: pick(1, 3),
    outsiders: pick(0, 0, 1),
    unknownPercent: pick(0, 0, 15),
    numberStep: pick(1, 1, 2),
  };
}

describe('checkHistory with a simulated store', () => {
  it.each<[ModelOptions['restock'], (level: number) => readonly RestockRule[]]>([
    ['never', (level) => [soldOut, never, { kind: 'sold-out', level }]],
    ['immediately', (level) => [soldOut, { kind: 'sold-out', level }]],
    ['periodically', (level) => [soldOut, { kind: 'sold-out', level }]],
    ['when-low', () => [soldOut, { kind: 'any' }]],
    ['top-up', () => [soldOut, { kind: 'any' }]],
  ])('reports no violation for a correct store with the restock policy %s', (restock, rulesFor) => {
    // A failure prints the options, and `simulateHistory(options)` replays it.
    const falseViolations = seeds(60).flatMap((seed) => {
      const options = correctStore(seed, restock);
      const history = simulateHistory(options);
      return rulesFor(options.level).flatMap((rule) =>
        failures(checkHistory(history, rule)).map((result) => ({ options, rule, result })),
      );
    });

    expect(falseViolations.slice(0, 2)).toEqual([]);
  });

  it('reports no violation when other shoppers also order and order numbers increase in steps of 2', () => {
    const options = { seed: 43, clients: 12, visits: 40, toys: 3, stock: 20, level: 100, outsiders: 1, numberStep: 2 };

    const history = simulateHistory({ ...options, restock: 'immediately' });

    expect(failures(checkHistory(history, { kind: 'sold-out', level: 100 }))).toEqual([]);
  });

  const busy = { clients: 5, visits: 60, toys: 3, stock: 60, level: 60, restock: 'periodically' } as const;

  it.each(seeds(5))(
    'passes a correct store that sells out on every requirement except recovery, which is never graded (seed %i)',
    (seed) => {
      const results = checkHistory(simulateHistory({ ...busy, seed }), soldOut);

      expect(results.filter(({ status }) => status !== 'passed').map(({ id }) => id)).toEqual(['recovery']);
    },
  );

  it.each<[PlantedBug, RequirementId, RestockRule, Partial<ModelOptions>]>([
    ['cache-never-invalidated', 'fresh-stock', soldOut, {}],
    ['cache-never-invalidated', 'fresh-stock', soldOut, { unknownPercent: 10 }],
    ['cache-never-invalidated', 'fresh-stock', never, { outsiders: 1, restock: 'never', stock: 1_000, clients: 12 }],
    ['invalidates-after-responding', 'fresh-stock', soldOut, {}],
    ['no-stock-check', 'no-overselling', soldOut, { toys: 6, stock: 20 }],
    ['no-stock-check-clamped', 'no-overselling', soldOut, { toys: 12, stock: 20, restock: 'never' }],
    ['check-then-act-clamped', 'no-overselling', never, { toys: 12, stock: 20, clients: 12, restock: 'never' }],
    [
      'check-then-act-clamped',
      'no-overselling',
      { kind: 'sold-out', level: 60 },
      { toys: 12, stock: 20, clients: 12, restock: 'never' },
    ],
    ['number-reused', 'unique-order-numbers', soldOut, {}],
    ['order-lost', 'durable-orders', soldOut, {}],
  ])(
    'fails only the requirement that an injected bug violates (bug %s, requirement %s, restock rule %j, options %j)',
    (bug, id, rule, more) => {
      const failed = seeds(4).map((seed) =>
        failures(checkHistory(simulateHistory({ ...busy, ...more, seed, bug }), rule)).map((result) => result.id),
      );

      expect(failed).toEqual(seeds(4).map(() => [id]));
    },
  );
});

const read = (quantity: number, sentMs: number): ReadEvent => ({ toy: 'Tux', quantity, sentMs, endedMs: sentMs + 1 });
const sale = (number: number, quantity: number, sentMs: number, more: Partial<OrderEvent> = {}): OrderEvent => ({
  ...read(quantity, sentMs),
  outcome: { kind: 'placed', number },
  metOutage: false,
  ...more,
});
const unknown = (quantity: number, sentMs: number): OrderEvent =>
  sale(0, quantity, sentMs, { outcome: { kind: 'unknown' }, metOutage: true });

/** Builds a history. It prepends an unrelated sale (of Fox), so that the order numbers start at 0. */
function history(reads: ReadEvent[], orders: OrderEvent[], more: Partial<History> = {}): History {
  return { ...new HistoryLog(0).complete([]), reads, orders: [sale(0, 1, 0, { toy: 'Fox' }), ...orders], ...more };
}

describe("checkHistory, which checks a history of reads and orders against the toy store's requirements,", () => {
  const stale = [read(50, 5), read(20, 10), read(20, 30)];

  it('marks no requirement as passed when there are no observations', () => {
    const results = checkHistory(new HistoryLog(0).complete([]), soldOut);

    expect(new Set(results.map(({ status }) => status))).toEqual(new Set(['not-checked']));
  });

  it('names the two reads and the order that prove a read stale', () => {
    expect(failures(checkHistory(history(stale, [sale(1, 3, 20)]), soldOut))).toMatchObject([
      {
        id: 'fresh-stock',
        examples: [expect.stringMatching(/had 20 .* order 1 for 3 items.* 20 instead of at most 17/)],
      },
    ]);
  });

  it.each<[string, History]>([
    ['the read was sent before the order was acknowledged', history(stale, [sale(1, 3, 20, { endedMs: 30 })])],
    ['an order with an unknown outcome may have sold the toy out', history(stale, [unknown(17, 12), sale(1, 3, 20)])],
    ['an order with an unknown outcome may have been rolled back', history(stale, [unknown(3, 7), sale(1, 3, 20)])],
    ['an earlier run may have placed the order', history(stale, [sale(1, 3, -Infinity, { endedMs: 21 })])],
    ['another shopper also placed an order', history(stale, [sale(2, 3, 20)], { otherOrders: [{ number: 1 }] })],
    ['a single restock could explain the unchanged stock', history([read(20, 10), read(20, 30)], [sale(1, 3, 20)])],
    ['only one read follows an order', history([read(20, 10), read(17, 30)], [sale(1, 3, 20)])],
  ])('marks the no-stale-reads requirement as not checked when the history is inconclusive: %s', (_, observed) => {
    expect(statusOf(observed, 'fresh-stock')).toBe('not-checked');
  });

  it.each<[string, RestockRule]>([
    ['not-checked', soldOut],
    ['failed', never],
    ['failed', { kind: 'sold-out', level: 100 }],
    ['passed', { kind: 'sold-out', level: 2 }],
    ['not-checked', { kind: 'any' }],
  ])(
    'reports sales beyond the observed stock as overselling only if no restock can explain them (status "%s" with the restock rule %j)',
    (status, rule) => {
      const observed = history([read(3, 10), read(0, 40)], [sale(1, 3, 20), sale(2, 2, 20)]);

      expect(statusOf(observed, 'no-overselling', rule)).toBe(status);
    },
  );

  it.each<[string, number, History['otherOrders']]>([
    ['failed', 0, []],
    ['failed', 1, []],
    ['not-checked', 1, [{ number: 0 }]],
    ['not-checked', 8, []],
  ])(
    'reports overselling only if orders from outside the run cannot explain the excess sales (status "%s", first order number %i, outside orders %j)',
    (status, first, otherOrders) => {
      const orders = [sale(first, 3, 20), sale(first + 1, 3, 20)];
      const observed = history([read(3, 10), read(0, 40)], [], { orders, otherOrders });

      expect(statusOf(observed, 'no-overselling', { kind: 'sold-out', level: 100 })).toBe(status);
    },
  );

  it('marks the no-overselling requirement as not checked when no toy ran out of stock, even if an order was rejected', () => {
    const rejected = sale(0, 1, 40, { outcome: { kind: 'rejected' } });

    expect(statusOf(history([read(20, 10), read(17, 30)], [sale(1, 3, 20), rejected]), 'no-overselling')).toBe(
      'not-checked',
    );
  });

  it('does not count an order as lost if it could not be read back because the store was unavailable', () => {
    const mismatches = [{ client: 'client-1', number: 0, detail: 'no response', unavailable: true }];

    expect(statusOf(history([], [], { mismatches }), 'durable-orders')).toBe('not-checked');
  });

  it.each([
    ['acknowledged 1 after', [unknown(1, 10), sale(1, 1, 20)]],
    ['acknowledged none after', [sale(1, 1, 10), unknown(1, 20)]],
  ])('describes a recovery (%s), but never grades it', (detail, orders) => {
    expect(checkHistory(history([], orders), soldOut)[5]).toMatchObject({
      id: 'recovery',
      status: 'not-checked',
      detail: expect.stringContaining(detail),
    });
  });

  it('fails the valid-responses requirement when a response could not be parsed', () => {
    expect(statusOf(history([], [], { wrongAnswers: ['not JSON'] }), 'valid-responses')).toBe('failed');
  });

  const rejected = (quantity: number, sentMs = 20): OrderEvent =>
    sale(0, quantity, sentMs, { outcome: { kind: 'rejected' } });

  it.each<[string, string, ReadEvent[], OrderEvent[]]>([
    ['failed', 'an order was rejected despite enough stock', [read(2, 10)], [rejected(3), rejected(2)]],
    ['failed', 'the only order with enough stock failed', [read(2, 10)], [rejected(3), unknown(1, 30)]],
    ['passed', 'every order exceeded the stock', [read(2, 10)], [rejected(3)]],
    ['passed', 'another shopper bought the stock', [read(9, 10), read(0, 30)], [rejected(3)]],
    ['passed', 'an earlier run sent the rejected order', [read(9, 10)], [rejected(3, -Infinity)]],
    ['passed', 'an interruption aborted the order', [read(9, 10)], [{ ...unknown(1, 20), isAborted: true }]],
  ])(
    'fails the valid-responses requirement if no order succeeds although one should have (status "%s" when %s)',
    (status, _, reads, orders) => {
      expect(statusOf(history(reads, [], { orders }), 'valid-responses')).toBe(status);
    },
  );

  const nine = [read(9, 10), read(9, 30)];

  it.each<[string, string, ReadEvent[], OrderEvent[], Partial<History>, RestockRule]>([
    ['failed', 'both reads show the stock', nine, [], {}, soldOut],
    ['failed', 'a sale leaves just enough', [read(9, 10), read(3, 30)], [sale(1, 6, 15)], {}, never],
    ['failed', 'the toy was restocked earlier', [read(1, 2), read(0, 7), ...nine], [sale(1, 1, 4)], {}, soldOut],
    ['passed', 'an unknown order may have taken the stock', nine, [unknown(7, 5)], {}, soldOut],
    ['passed', 'no read follows', [read(9, 10)], [], {}, soldOut],
    ['passed', 'a correction lowered the stock', [read(9, 10), read(8, 30)], [], {}, soldOut],
    ['passed', 'the stock has risen since', [read(9, 10), read(100, 30)], [], {}, soldOut],
    ['passed', 'the reads may be stale', [read(9, 2), ...nine], [sale(1, 9, 5)], {}, soldOut],
    ['passed', 'there is another shopper', nine, [], { otherOrders: [{ number: 1 }] }, soldOut],
    ['passed', 'the stock may change at any time', nine, [], {}, { kind: 'any' }],
  ])('marks valid-responses as %s for one rejected order if %s', (status, _, reads, orders, more, rule) => {
    expect(statusOf(history(reads, [...orders, rejected(3)], more), 'valid-responses', rule)).toBe(status);
  });

  it('does not check sales for overselling once the history is full and no longer records reads of the stock', () => {
    const log = new HistoryLog(0, 1);
    log.read(read(3, 10));
    log.read(read(100, 20));
    log.order(sale(1, 5, 30));

    expect(log.complete([])).toMatchObject({ reads: [{ quantity: 3 }], readsOmitted: 1 });
    expect(statusOf(log.complete([]), 'no-overselling', never)).toBe('not-checked');
  });
});

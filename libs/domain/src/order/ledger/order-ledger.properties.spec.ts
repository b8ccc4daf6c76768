import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type { DebitOutcome, OrderCommand, RecordedSale } from './order-command.js';
import { OrderLedger } from './order-ledger.js';

/**
 * Goal: whatever retries, duplicated outcomes and rival leaders put into the log, each idempotency key becomes at most
 * one order, order numbers have no gaps, and a replica restored from a snapshot at any point reaches the same state.
 * Method: random logs of `sales` entries that overlap, mixed with the entries of the first release: order requests that
 * share a few keys, and outcomes for pending, finished or unknown requests.
 */
const results: readonly DebitOutcome[] = ['sold', 'insufficient_stock', 'unknown_product'];

const sale = fc.record(
  {
    name: fc.constantFrom('tux', 'fox'),
    quantity: fc.integer({ min: 1, max: 3 }),
    outcome: fc.constantFrom('sold', ...results),
    priceCents: fc.constantFrom(0, 999, 2599),
    note: fc.constantFrom('gift', 'two\nlines'),
  },
  { requiredKeys: ['name', 'quantity', 'outcome'] },
);

/** A generator for each kind of command. `logOf` completes what depends on the earlier entries. */
const steps = {
  // An entry with new sales, which also repeats some of the sales before them, as a new leader's may.
  sales: fc.record({
    kind: fc.constant('sales' as const),
    sales: fc.array(sale, { maxLength: 4 }),
    repeated: fc.nat(3),
    recordedAt: fc.option(fc.nat(180_000), { nil: undefined }),
  }),
  version: fc.record({ kind: fc.constant('version' as const), version: fc.integer({ min: 2, max: 5 }) }),
  intent: fc.tuple(fc.nat(6), fc.integer({ min: 1, max: 2 })).map(([key, quantity]) => ({
    kind: 'intent' as const,
    key: `k${key}`,
    fingerprint: `f${quantity}`,
    name: 'tux',
    quantity,
  })),
  outcomes: fc.record({
    kind: fc.constant('outcomes' as const),
    outcomes: fc.array(fc.record({ intent: fc.integer({ min: 1, max: 40 }), result: fc.constantFrom(...results) }), {
      maxLength: 4,
    }),
  }),
} satisfies Record<OrderCommand['kind'], unknown>;

type Step = {
  [Kind in keyof typeof steps]: (typeof steps)[Kind] extends fc.Arbitrary<infer T> ? T : never;
}[keyof typeof steps];

function logOf(...kinds: fc.Arbitrary<Step>[]) {
  return fc.array(fc.oneof(...kinds), { maxLength: 40 }).map((generated) => {
    const made: RecordedSale[] = [];
    return generated.map((each): OrderCommand => {
      if (each.kind !== 'sales') return each;
      const offset = Math.max(0, made.length - each.repeated);
      for (const { priceCents, ...rest } of each.sales) {
        const cost = priceCents !== undefined && { costCents: priceCents * rest.quantity };
        made.push({ key: `sale ${made.length}`, fingerprint: 'f', ...rest, ...cost });
      }
      return {
        kind: 'sales',
        first: offset + 1,
        sales: made.slice(offset),
        version: `1;${made.length}`,
        ...(each.recordedAt !== undefined && { recordedAt: each.recordedAt }),
      };
    });
  });
}

const log = fc.oneof(logOf(steps.sales), logOf(steps.intent, steps.outcomes), logOf(...Object.values(steps)));

/** The ledger's own fields, including any that its snapshot omits. Its parts are compared through the snapshot. */
const fieldsOf = (ledger: OrderLedger) =>
  Object.entries(ledger).filter(([name]) => !['legacy', 'orders', 'keys'].includes(name));

/** An empty entry that is logged before the first sale. It switches the ledger to the current snapshot format. */
const openSession: OrderCommand = { kind: 'sales', first: 1, sales: [] };

function replay(commands: readonly OrderCommand[], ledger = new OrderLedger(), from = 1): OrderLedger {
  commands.forEach((command, offset) => ledger.apply({ index: from + offset, time: 5_000 + from + offset, command }));
  return ledger;
}

describe('OrderLedger with any sequence of commands', () => {
  it('places at most one order per idempotency key, and numbers orders without gaps', async () => {
    await fc.assert(
      fc.property(log, (commands) => {
        const ledger = new OrderLedger();
        const numbers: number[] = [];
        const settled = new Map<number, string>();
        commands.forEach((command, offset) => {
          for (const each of ledger.apply({ index: offset + 1, time: offset, command }).settled) {
            expect(settled.has(each.digestId)).toBe(false);
            settled.set(each.digestId, each.settlement.kind);
            if (each.settlement.kind === 'placed') numbers.push(each.settlement.number);
          }
        });

        expect(numbers).toEqual(numbers.map((_, position) => position));
        expect(ledger.orderCount).toBe(numbers.length);
        const orders = commands.flatMap(
          (command) => ('sales' in command ? command.sales : 'key' in command ? [command] : []) as { key: string }[],
        );
        const keys = new Set(orders.map(({ key }) => key));
        expect(ledger.orderCount + ledger.legacy.openCount).toBeLessThanOrEqual(keys.size);
      }),
    );
  });

  it('reaches the same state when a snapshot from any point replaces any other state', async () => {
    await fc.assert(
      fc.property(log, fc.nat(), fc.boolean(), log, (generated, position, hasSession, replaced) => {
        const commands = hasSession ? [openSession, ...generated] : generated;
        const snapshotAt = position % (commands.length + 1);
        const whole = replay(commands);

        const before = replay(commands.slice(0, snapshotAt));
        const after = replay(replaced);
        after.restore(JSON.parse(JSON.stringify(before.snapshot())));
        replay(commands.slice(snapshotAt), after, snapshotAt + 1);

        expect(after.ordersFrom(0, Infinity)).toEqual(whole.ordersFrom(0, Infinity));
        expect(after.hash).toBe(whole.hash);
        expect(after.recomputeHash()).toBe(whole.hash);
        expect(after.snapshot()).toEqual(whole.snapshot());
        expect(fieldsOf(after)).toEqual(fieldsOf(whole));
      }),
    );
  });

  it('never decreases settledThrough (the id up to which all order requests are finished), and keeps it below every pending request', async () => {
    await fc.assert(
      fc.property(log, (commands) => {
        const ledger = new OrderLedger();
        let before = 0;
        commands.forEach((command, offset) => {
          ledger.apply({ index: offset + 1, time: offset, command });
          const watermark = ledger.legacy.settledThrough;
          expect(watermark).toBeGreaterThanOrEqual(before);
          for (const open of ledger.legacy.openIntents()) expect(open.intent).toBeGreaterThan(watermark);
          before = watermark;
        });
      }),
    );
  });
});

const minuteOf = (ms?: number) => (ms === undefined ? undefined : `1970-01-01T00:0${Math.floor(ms / 60_000)}:00Z`);

describe('OrderLedger with duplicated log entries', () => {
  it('has one order for each sale that was sold, as the first entry with that sale describes it', async () => {
    await fc.assert(
      fc.property(logOf(steps.sales), (commands) => {
        const firstSeen = new Map<string, RecordedSale & { time: string | undefined }>();
        for (const command of commands)
          if (command.kind === 'sales')
            for (const each of command.sales)
              if (!firstSeen.has(each.key)) firstSeen.set(each.key, { ...each, time: minuteOf(command.recordedAt) });
        const sold = [...firstSeen.values()].filter(({ outcome }) => outcome === 'sold');

        const orders = replay(commands).ordersFrom(0, Infinity);

        expect(orders.map(({ name, quantity, note, cost, time }) => [name, quantity, note, cost, time])).toEqual(
          sold.map(({ name, quantity, note, costCents, time }) => [
            name,
            quantity,
            note,
            costCents && costCents / 100,
            time,
          ]),
        );
      }),
    );
  });

  it('places the same orders when the entries for order requests and their outcomes appear again later in the log', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.constantFrom(...results), { minLength: 1, maxLength: 8 }),
        fc.iterator(fc.nat(100), { minLength: Infinity }),
        (outcomes, random) => {
          const randomBelow = (limit: number): number => (random.next().value as number) % limit;
          const ledger = new OrderLedger();
          const intents = new Map<string, number>();
          const ended = new Set<string>();
          let index = 0;
          const apply = (command: OrderCommand) => ledger.apply({ index: ++index, time: index, command });
          const wantAgain = (key: string): void => {
            const { result } = apply({ kind: 'intent', key, fingerprint: 'f', name: key, quantity: 1 });
            if (result.kind === 'opened') intents.set(key, result.intent);
          };
          const endAgain = (key: string): void => {
            const intent = intents.get(key) ?? 0;
            const result = results[randomBelow(3)] ?? 'sold';
            apply({ kind: 'outcomes', outcomes: [{ intent, result: ended.has(key) ? result : wanted(key) }] });
            ended.add(key);
          };
          const wanted = (key: string): DebitOutcome => outcomes[Number(key.slice(1))] ?? 'sold';

          const keys = outcomes.map((_, position) => `k${position}`);
          for (const key of keys) {
            wantAgain(key);
            if (randomBelow(2) === 0) wantAgain(keys[randomBelow(keys.length)] ?? key);
            if (randomBelow(2) === 0) endAgain(key);
          }
          for (let times = randomBelow(20); times > 0; times--) {
            const key = keys[randomBelow(keys.length)] ?? 'k0';
            if (randomBelow(2) === 0) wantAgain(key);
            else endAgain(key);
          }
          for (const key of keys) endAgain(key);

          const placed = keys.filter((key) => wanted(key) === 'sold');
          const names = ledger.ordersFrom(0, 100).map((order) => order.name);
          expect([...names].sort()).toEqual([...placed].sort());
          expect(ledger.legacy.openCount).toBe(0);
        },
      ),
    );
  });
});

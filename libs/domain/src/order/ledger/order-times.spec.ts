import { describe, expect, it } from '@jest/globals';
import { PartsInMemory } from '../testing/parts-in-memory.js';
import { OrderLedger } from './order-ledger.js';

const start = Date.parse('2027-01-04T02:31:00Z');
const minuteMs = 60_000;

/** Applies one entry with one sale for each time, continuing the ledger's log. */
function record(times: readonly unknown[], ledger = new OrderLedger()): OrderLedger {
  for (const recordedAt of times as number[]) {
    const first = ledger.orderCount + 1;
    const sale = { key: `key-${first}`, fingerprint: '0', name: 'tux', quantity: 1, outcome: 'sold' } as const;
    ledger.apply({ index: first, time: 1_000, command: { kind: 'sales', first, sales: [sale], recordedAt } });
  }
  return ledger;
}

const timesOf = (ledger: OrderLedger): unknown[] => ledger.ordersFrom(0, Infinity).map(({ time }) => time);

describe('order times in OrderLedger', () => {
  it('are the minutes of their entries, even if the clock goes back', () => {
    const ledger = record([start, start + minuteMs - 1, start + minuteMs, start - 1, 0]);

    expect(timesOf(ledger)).toEqual([
      '2027-01-04T02:31:00Z',
      '2027-01-04T02:31:00Z',
      '2027-01-04T02:32:00Z',
      '2027-01-04T02:30:00Z',
      '1970-01-01T00:00:00Z',
    ]);
  });

  it.each([[undefined], [null], [-1], [NaN], [1e300], [Date.UTC(10_000, 0)], [String(start)], [[start]], [{}], [true]])(
    'are absent for an entry whose time is %p, whatever its neighbours have',
    (time) => {
      const dated = '2027-01-04T02:31:00Z';

      expect(timesOf(record([time, start, time, start]))).toEqual([undefined, dated, undefined, dated]);
    },
  );

  it('change neither the hash nor any part of the snapshot that earlier releases read', () => {
    const [dated, plain] = [record([start, undefined]), record([undefined, undefined])];

    const withoutTimes = JSON.stringify(dated.snapshot(), (key, value: unknown) =>
      key === 'times' ? undefined : value,
    );

    expect([withoutTimes, dated.recomputeHash()]).toEqual([JSON.stringify(plain.snapshot()), plain.hash]);
  });

  it.each([8_191, 8_192, 8_193])('take 8 bytes for each of %d minutes, and continue after a restore', (count) => {
    const times = Array.from({ length: 2 * count }, (_, order) => start + (order * minuteMs) / 2);
    const [ledger, copy, parts] = [record(times), new OrderLedger(), new PartsInMemory()];
    const snapshot = JSON.parse(JSON.stringify(ledger.snapshot(parts)));
    const sizes = (snapshot.orders.times as { part?: string; base64?: string }[]).map(({ part, base64 = '' }) =>
      part === undefined ? Buffer.from(base64, 'base64').length : { part: parts.read(part).length },
    );

    copy.restore(snapshot, parts);
    for (const each of [ledger, copy]) record([undefined, start], each);

    const whole = { part: 8 * 8_192 };
    expect(sizes).toEqual(count < 8_192 ? [8 * count] : count > 8_192 ? [whole, 8] : [whole]);
    expect(timesOf(copy).map((time) => time && Date.parse(time as string))).toEqual([
      ...times.map((time) => time - (time % minuteMs)),
      undefined,
      start,
    ]);
    expect([copy.snapshot(), copy.timesCoverage(Infinity)]).toEqual([
      ledger.snapshot(),
      ledger.timesCoverage(Infinity),
    ]);
  });
});

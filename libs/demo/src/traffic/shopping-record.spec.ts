import { describe, expect, it } from '@jest/globals';
import { ShoppingRecord } from './shopping-record.js';

/** Orders every 50 ms from `fromMs` on, each answered after 5 ms. */
function orders(record: ShoppingRecord, fromMs: number, toMs: number): void {
  for (let sentAtMs = fromMs; sentAtMs < toMs; sentAtMs += 50) record.acknowledged({ sentAtMs, atMs: sentAtMs + 5 });
}

describe('the record of what shoppers saw', () => {
  it('counts orders and reads by the tick, with the percentiles of the second before', () => {
    const record = new ShoppingRecord(0);
    record.looked(20);
    orders(record, 0, 200);
    record.acknowledged({ sentAtMs: 150, atMs: 290 });

    const { orders: counts, reads, p50Ms, p99Ms } = record.view(300);

    expect(counts).toEqual([2, 2, 1]);
    expect(reads).toEqual([1, 0, 0]);
    expect(p50Ms).toEqual([5, 5, 5]);
    expect(p99Ms).toEqual([5, 5, 140]);
  });

  it('tells how long nobody got an order through after a kill, until one that was sent after it', () => {
    const record = new ShoppingRecord(0);
    orders(record, 0, 1_000);
    record.note({ kind: 'kill', text: 'order-3 killed', fromMs: 1_000, doneMs: 1_010 });
    // The dead leader's last answer was on its way.
    record.acknowledged({ sentAtMs: 990, atMs: 1_005 });

    expect(record.view(1_100).marks).toEqual([
      { kind: 'kill', text: 'order-3 killed', agoMs: 100, silentMs: 95, isSilent: true },
    ]);

    record.acknowledged({ sentAtMs: 1_050, atMs: 1_205 });
    orders(record, 1_250, 2_000);

    expect(record.view(2_000)).toMatchObject({
      marks: [{ silentMs: 200, isSilent: false }],
      totals: { orders: 37, longestSilenceMs: 200 },
    });
  });

  it('gives no such time to what does no harm, nor while nobody orders', () => {
    const record = new ShoppingRecord(0);
    record.note({ kind: 'kill', text: 'order-1 killed', fromMs: 10, doneMs: 20 });
    orders(record, 100, 200);
    record.note({ kind: 'election', text: 'order-2 leads', fromMs: 210, doneMs: 210 });

    expect(record.view(300).marks.map(({ text, silentMs }) => [text, silentMs])).toEqual([
      ['order-1 killed', 0],
      ['order-2 leads', null],
    ]);
  });

  it('keeps the last half minute, also after a standstill, and stays as it is when the shoppers have left', () => {
    const record = new ShoppingRecord(0);
    orders(record, 0, 100);
    record.looked(3_600_000);
    record.end(3_600_100);

    const view = record.view(9_999_999);

    expect(view.reads).toHaveLength(300);
    expect(view.reads.at(-1)).toBe(1);
    expect(view.totals.longestSilenceMs).toBe(50);
  });
});

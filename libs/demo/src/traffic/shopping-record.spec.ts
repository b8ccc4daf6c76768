import { describe, expect, it } from '@jest/globals';
import { ShoppingRecord } from './shopping-record.js';

/** Records an order every 50 ms from `fromMs` on, each with a latency of 5 ms. */
function orders(record: ShoppingRecord, fromMs: number, toMs: number): void {
  for (let sentAtMs = fromMs; sentAtMs < toMs; sentAtMs += 50) record.acknowledged({ sentAtMs, atMs: sentAtMs + 5 });
}

describe("ShoppingRecord, the statistics of the demo's simulated traffic", () => {
  it('counts orders and reads per 100 ms interval, with the latency percentiles of the preceding second', () => {
    const record = new ShoppingRecord(0);
    record.queried(20);
    orders(record, 0, 200);
    record.acknowledged({ sentAtMs: 150, atMs: 290 });

    const { orders: counts, reads, p50Ms, p99Ms } = record.view(300);

    expect(counts).toEqual([2, 2, 1]);
    expect(reads).toEqual([1, 0, 0]);
    expect(p50Ms).toEqual([5, 5, 5]);
    expect(p99Ms).toEqual([5, 5, 140]);
  });

  it('measures an outage from a process kill to the first acknowledgement of an order that was sent after the kill', () => {
    const record = new ShoppingRecord(0);
    orders(record, 0, 1_000);
    record.note({ kind: 'kill', text: 'order-3 killed', fromMs: 1_000, doneMs: 1_010 });
    // The dead leader's last response was still in flight.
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

  it('reports no outage for a process kill while no orders are being sent, or for an event that is not a fault, such as an election', () => {
    const record = new ShoppingRecord(0);
    record.note({ kind: 'kill', text: 'order-1 killed', fromMs: 10, doneMs: 20 });
    orders(record, 100, 200);
    record.note({ kind: 'election', text: 'order-2 leads', fromMs: 210, doneMs: 210 });

    expect(record.view(300).marks.map(({ text, silentMs }) => [text, silentMs])).toEqual([
      ['order-1 killed', 0],
      ['order-2 leads', null],
    ]);
  });

  it('keeps the last 30 seconds, even after a stall, and stops changing when the traffic has ended', () => {
    const record = new ShoppingRecord(0);
    orders(record, 0, 100);
    record.queried(3_600_000);
    record.end(3_600_100);

    const view = record.view(9_999_999);

    expect(view.reads).toHaveLength(300);
    expect(view.reads.at(-1)).toBe(1);
    expect(view.totals.longestSilenceMs).toBe(3_600_045);
  });

  it('counts an outage that is open when the traffic ends, but not the time until its orders are acknowledged', () => {
    const record = new ShoppingRecord(0);
    orders(record, 0, 1_000);
    record.note({ kind: 'kill', text: 'catalog killed', fromMs: 1_000, doneMs: 1_010 });
    record.end(7_955);
    const atEnd = record.view(7_955);

    record.acknowledged({ sentAtMs: 7_900, atMs: 15_000 });
    record.queried(15_000);
    record.end(16_000);

    expect(atEnd).toMatchObject({ marks: [{ silentMs: 6_955 }], totals: { orders: 20, longestSilenceMs: 7_000 } });
    expect(record.view(20_000)).toEqual({ ...atEnd, totals: { ...atEnd.totals, orders: 21, reads: 1 } });
  });

  it('counts an outage that began before the traffic, from the start of the traffic', () => {
    const record = new ShoppingRecord(0);
    record.expectOrders(0);
    record.end(7_000);

    expect(record.view(9_000).totals.longestSilenceMs).toBe(7_000);
  });

  it('reports no outage for traffic without orders', () => {
    const record = new ShoppingRecord(0);
    record.queried(50);
    record.end(7_000);

    expect(record.view(9_000).totals.longestSilenceMs).toBe(0);
  });
});

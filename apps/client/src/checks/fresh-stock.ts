import { orderQuantityMax } from '../plan/session-plan.js';
import type { Finding, History, OrderEvent, ReadEvent, RestockRule } from './history.js';
import { firstOutsideOrder, otherShoppersNote } from './other-shoppers.js';
import { totalQuantity, type ToyTimeline } from './toy-timeline.js';
import { counted, omissionNote, orderNames, seconds } from './wording.js';

/** The stale-read check passes only if reads reflect at least this many orders. Fewer are too little evidence. */
const confirmedOrdersMin = 3;
/** Two increases of one toy's stock within this time are not attributed to a periodic restock. */
const topUpIntervalMsMin = 1_000;

/** A read that shows more stock than an earlier read (`baseline`) minus the sales between the two reads. */
interface Excess {
  readonly baseline: ReadEvent;
  readonly sales: readonly OrderEvent[];
  readonly read: ReadEvent;
  readonly expectedMax: number;
}

/**
 * Checks that no read shows the stock from before an order that was acknowledged before the read was sent.
 *
 * If a baseline read shows 20, an order of 3 is then sent and acknowledged, and another read is sent after that, this
 * read must show at most 17. Concurrent orders and other shoppers can only lower the stock. The comparison is skipped if
 * the toy may have sold out between the two reads, because it may then have been restocked.
 */
export function checkFreshStock(history: History, timelines: readonly ToyTimeline[], restock: RestockRule): Finding {
  if (restock.kind === 'any')
    return { status: 'not-checked', detail: 'With --restock any, a restock can explain every stale read.' };
  const results = timelines.map((timeline) => ({ timeline, ...compareReads(timeline, restock) }));
  const confirmed = results.reduce((sum, result) => sum + result.confirmed, 0);
  const excesses = results.flatMap((result) => result.excesses).sort((a, b) => a.read.sentMs - b.read.sentMs);
  if (excesses.length === 0) return withoutExcess(confirmed, history);

  const examples = excesses.map(describe);
  const summary = `${counted(excesses.length, 'read')} after an acknowledged order showed too much stock.`;
  if (restock.kind === 'never') return { status: 'failed', detail: summary, examples };
  const outside = firstOutsideOrder(history);
  if (outside !== undefined) return { status: 'not-checked', detail: `${summary} ${otherShoppersNote(outside)}` };
  if (restock.level === undefined && results.every((result) => resemblesTopUps(result.excesses, result.timeline))) {
    const doubt = 'A periodic restock of toys that are not sold out would look the same.';
    const advice = 'If the store has none, pass --restock with its restock level, or --restock never.';
    return { status: 'not-checked', detail: `${summary} ${doubt} ${advice}`, examples };
  }
  const hint = 'The toy had not sold out. If the store also restocks toys that are in stock, pass --restock any.';
  return { status: 'failed', detail: `${summary} ${hint}`, examples };
}

function withoutExcess(confirmed: number, history: History): Finding {
  if (confirmed < confirmedOrdersMin) {
    const found = `Reads confirmed the effect of ${counted(confirmed, 'order')}, and ${confirmedOrdersMin} are needed.`;
    return { status: 'not-checked', detail: `${found} Raise --requests or --prob, or start with more stock.` };
  }
  const detail = `Reads confirmed the effect of ${confirmed} orders, and none was stale.${omissionNote(history)}`;
  return { status: 'passed', detail };
}

/** Finds reads that show too much stock. `confirmed` counts the orders that a later read provably reflected. */
function compareReads(timeline: ToyTimeline, restock: RestockRule): { confirmed: number; excesses: readonly Excess[] } {
  const restocksAtOrBelow = restockThreshold(restock);
  const excesses: Excess[] = [];
  const confirmed = new Set<OrderEvent>();
  const confirmedWithoutRestock = new Set<OrderEvent>();
  let assumesRestock = false;
  for (const read of timeline.reads) {
    const last = timeline.lastSaleBefore(read.sentMs);
    if (last === undefined) continue;
    for (const baseline of timeline.baselinesBefore(last.sentMs)) {
      const mayRestock = baseline.quantity - timeline.soldAtMost(baseline, read.endedMs) <= restocksAtOrBelow;
      if (mayRestock && assumesRestock) continue;
      const sales = timeline.salesSince(baseline, last);
      // Overselling is reported by a separate check. A read of 0 after it is not stale, so the bound is at least 0.
      const expectedMax = Math.max(0, baseline.quantity + timeline.refundable(baseline) - totalQuantity(sales));
      if (read.quantity <= expectedMax) {
        if (expectedMax >= baseline.quantity) continue;
        confirmed.add(last);
        if (!mayRestock) confirmedWithoutRestock.add(last);
      } else if (mayRestock) assumesRestock = true;
      else {
        excesses.push({ baseline, sales, read, expectedMax });
        break;
      }
    }
  }
  // If any read was attributed to a restock, count only the orders confirmed by reads that no restock could explain. In
  // any other read, stale stock would have been mistaken for a restock.
  return { confirmed: (assumesRestock ? confirmedWithoutRestock : confirmed).size, excesses };
}

/** Returns the highest stock at which the store may restock a toy. */
function restockThreshold(restock: RestockRule): number {
  if (restock.kind !== 'sold-out') return -Infinity;
  // Some store implementations restock a toy as soon as its stock is too low for an order, even if it is not 0.
  return restock.level === undefined ? orderQuantityMax - 1 : 0;
}

/** Whether periodic refills to the toy's peak stock explain every read of too much stock. Pass them in read order. */
function resemblesTopUps(excesses: readonly Excess[], timeline: ToyTimeline): boolean {
  let previous: Excess | undefined;
  for (const excess of excesses) {
    const { baseline, read } = excess;
    if (read.quantity + timeline.soldAtMost(baseline, read.endedMs) < timeline.peak) return false;
    // Two unexplained stock increases that overlap in time may stem from the same refill.
    if (previous !== undefined && baseline.sentMs <= previous.read.endedMs) continue;
    if (previous !== undefined && read.endedMs - previous.baseline.sentMs < topUpIntervalMsMin) return false;
    previous = excess;
  }
  return true;
}

function describe({ baseline, sales, read, expectedMax }: Excess): string {
  return (
    `${read.toy} had ${baseline.quantity} in stock at ${seconds(baseline.endedMs)}. ` +
    `The store then acknowledged ${orderNames(sales)} for ${counted(totalQuantity(sales), 'item')}. ` +
    `A read sent afterwards, at ${seconds(read.sentMs)}, showed ${read.quantity} instead of at most ${expectedMax}.`
  );
}

import type { Finding, History, OrderEvent, ReadEvent, RestockRule } from './history.js';
import { firstOutsideOrder, otherShoppersNote } from './other-shoppers.js';
import { totalQuantity, type ToyTimeline } from './toy-timeline.js';
import { counted, omissionNote, orderNames, seconds } from './wording.js';

const subsetSumBitsMax = 1_000;

/** Sales that exceed the stock of an earlier read, without a restock that clearly explains them. */
interface Shortfall {
  /** True if the shop's restocking policy cannot explain the extra sales, assuming there are no other shoppers. */
  readonly isProven: boolean;
  readonly text: string;
}

/**
 * Checks that the store sells no more than it has.
 *
 * A negative stock and an accepted oversized order are violations under every restock rule. Sales that exceed the stock
 * of an earlier read are a violation unless a restock can explain them.
 */
export function checkOverselling(history: History, timelines: readonly ToyTimeline[], restock: RestockRule): Finding {
  const evident = evidentViolations(history, timelines);
  const shortfalls = restock.kind === 'any' ? [] : timelines.flatMap((timeline) => findShortfalls(timeline, restock));
  const outside = restock.kind === 'never' ? undefined : firstOutsideOrder(history);
  const proven = outside === undefined ? shortfalls.filter(({ isProven }) => isProven) : [];
  if (evident.length + proven.length > 0) {
    const examples = [...evident, ...proven.map(({ text }) => text)];
    return { status: 'failed', detail: 'The store accepted orders that its stock did not cover.', examples };
  }
  if (restock.kind === 'any')
    return { status: 'not-checked', detail: 'With --restock any, a restock can explain every sale.' };
  if (shortfalls.length > 0) {
    const advice =
      restock.kind === 'sold-out' && restock.level !== undefined
        ? 'Repeat the run with a store that has no orders yet.'
        : 'Pass --restock with the restock level, or --restock never.';
    const doubt =
      outside === undefined
        ? `A restock that no read showed could explain that. ${advice}`
        : otherShoppersNote(outside);
    const examples = outside === undefined ? shortfalls.map(({ text }) => text) : [];
    return { status: 'not-checked', detail: `The store sold more than it had shown. ${doubt}`, examples };
  }
  const exhausted = timelines.filter(ranOut).length;
  if (exhausted === 0) {
    const advice = 'Raise --requests or --prob, or name fewer toys with --toys.';
    return { status: 'not-checked', detail: `The orders did not exhaust the stock of any toy. ${advice}` };
  }
  const detail = `${counted(exhausted, 'toy')} ran out, and no sale exceeded the stock.${omissionNote(history)}`;
  return { status: 'passed', detail };
}

function evidentViolations({ oversized }: History, timelines: readonly ToyTimeline[]): readonly string[] {
  return timelines.flatMap(({ toy, reads, peak }) => {
    const negative = reads.find(({ quantity }) => quantity < 0);
    return [
      ...(negative === undefined
        ? []
        : [`${toy} had a stock of ${negative.quantity} at ${seconds(negative.endedMs)}.`]),
      ...(oversized?.isPlaced === true && oversized.toy === toy
        ? [`The store accepted an order for ${oversized.quantity} ${toy}, although it never showed more than ${peak}.`]
        : []),
    ];
  });
}

/** Whether the clients' purchases sold the toy out, or left so little stock that an order was rejected. */
function ranOut(timeline: ToyTimeline): boolean {
  const followsSale = ({ sentMs }: ReadEvent | OrderEvent): boolean => timeline.lastSaleBefore(sentMs) !== undefined;
  // A store also rejects orders for other reasons, so a rejection counts only if the stock may have been too low.
  const lackedStock = (order: OrderEvent): boolean => {
    const [baseline] = timeline.baselinesBefore(order.sentMs);
    return baseline !== undefined && timeline.soldAtMost(baseline, order.endedMs) > baseline.quantity;
  };
  return (
    timeline.reads.some((read) => read.quantity === 0 && followsSale(read)) ||
    timeline.orders.some((order) => order.outcome.kind === 'rejected' && followsSale(order) && lackedStock(order))
  );
}

function findShortfalls(timeline: ToyTimeline, restock: RestockRule): readonly Shortfall[] {
  const seenLevel = highestRestockSeen(timeline);
  return timeline.sales.flatMap((last) => {
    const { opening } = timeline;
    // Checking sales against a recent stock read leaves out the orders concurrent with that read. The total of all
    // sales is therefore also checked against the stock in the run's first read.
    const total = opening !== undefined && last === timeline.sales.at(-1) ? [opening] : [];
    const found = [...timeline.baselinesBefore(last.sentMs), ...total].flatMap((baseline): Shortfall[] => {
      const sales = timeline.salesSince(baseline, last);
      const sold = totalQuantity(sales);
      if (sold <= baseline.quantity + timeline.refundable(baseline)) return [];
      const verdict = judgeRestock({ timeline, baseline, last, seenLevel }, restock);
      if (verdict === undefined) return [];
      const text =
        `${timeline.toy} had ${baseline.quantity} in stock at ${seconds(baseline.endedMs)}. ` +
        `By ${seconds(last.endedMs)}, the store had acknowledged ${orderNames(sales)} for ${counted(sold, 'item')}.`;
      const isProven = verdict.isProven && (baseline !== opening || timeline.opensWithBaseline);
      return [{ isProven, text: `${text}${verdict.reason}` }];
    });
    return found.find(({ isProven }) => isProven) ?? found[0] ?? [];
  });
}

/** Returns undefined if a restock between the read `baseline` and the order `last` plausibly explains the sales. */
function judgeRestock(
  facts: { timeline: ToyTimeline; baseline: ReadEvent; last: OrderEvent; seenLevel: number | undefined },
  restock: RestockRule,
): { isProven: boolean; reason: string } | undefined {
  if (restock.kind !== 'sold-out') return { isProven: true, reason: '' };
  const { timeline, baseline, last, seenLevel } = facts;
  const next = timeline.firstReadAfter(last.endedMs);
  if (!canSellOut(timeline, baseline, last)) {
    const reason = ' No combination of orders leaves exactly 0, so the toy had not sold out before.';
    // If the shop's restock quantity is unknown, an early restock might explain the extra sales. Rule that out only if
    // no read ever showed a restock, and the next read shows 0 although fewer items were ordered than the toy's highest
    // stock, so a refill would have left some.
    const staysEmpty =
      next !== undefined && next.quantity <= 0 && timeline.soldAtMost(baseline, next.endedMs) < timeline.peak;
    if (restock.level !== undefined || (staysEmpty && seenLevel === undefined)) return { isProven: true, reason };
  }
  const level = restock.level ?? seenLevel;
  if (level === undefined) return { isProven: false, reason: '' };
  if (next === undefined) return undefined;
  const addedAtMost = next.quantity + timeline.soldAtMost(baseline, next.endedMs) - baseline.quantity;
  if (addedAtMost >= level) return undefined;
  const reason = ` The next read showed ${next.quantity}, which is too little after a restock to ${level}.`;
  return { isProven: restock.level !== undefined, reason };
}

/** Whether a subset of the orders since the stock read `baseline` adds up to exactly that stock (uses a bit set). */
function canSellOut(timeline: ToyTimeline, baseline: ReadEvent, last: OrderEvent): boolean {
  const bits = baseline.quantity + timeline.refundable(baseline) + 1;
  // For a larger stock, the subset sum search would be slow and would practically always succeed.
  if (bits > subsetSumBitsMax) return true;
  const sums = timeline
    .ordersSince(baseline, last.endedMs)
    .reduce((reachable, { quantity }) => BigInt.asUintN(bits, reachable | (reachable << BigInt(quantity))), 1n);
  return sums >> BigInt(baseline.quantity) !== 0n;
}

/** Returns the highest stock in any read that reveals a restock. The shop refills to at least this quantity. */
function highestRestockSeen(timeline: ToyTimeline): number | undefined {
  let highest: number | undefined;
  for (const read of timeline.reads) {
    // A sale between `baseline` and `read` proves that `read` is the newer one, even if both come from caches.
    const last = timeline.lastSaleBefore(read.sentMs);
    const [baseline] = last === undefined ? [] : timeline.baselinesBefore(last.sentMs);
    if (last === undefined || baseline === undefined || read.quantity <= (highest ?? 0)) continue;
    const left = baseline.quantity + timeline.refundable(baseline) - totalQuantity(timeline.salesSince(baseline, last));
    if (read.quantity > left) highest = read.quantity;
  }
  return highest;
}

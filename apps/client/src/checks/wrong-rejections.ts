import type { History, OrderEvent, ReadEvent, RestockRule } from './history.js';
import { firstOutsideOrder } from './other-shoppers.js';
import { ToyTimeline } from './toy-timeline.js';
import { seconds } from './wording.js';

/** Describes each rejected order for which the reads before and after it prove that the stock was sufficient. */
export function wrongRejections(
  history: History,
  timelines: readonly ToyTimeline[],
  restock: RestockRule,
): readonly string[] {
  if (restock.kind === 'any' || firstOutsideOrder(history) !== undefined) return [];
  return timelines.flatMap(wrongRejectionsOf);
}

function wrongRejectionsOf(timeline: ToyTimeline): readonly string[] {
  const { toy, reads, orders } = timeline;
  const mayBeSold = ({ outcome }: OrderEvent): boolean => outcome.kind === 'placed' || outcome.kind === 'unknown';
  const sales = new ToyTimeline(toy, {
    reads: increases(reads),
    orders: orders.filter(mayBeSold),
    baselinesAfterMs: -Infinity,
  });
  const leftAtLeast = (read: ReadEvent, ms: number): number => read.quantity - sales.soldAtMost(read, ms);
  return orders.flatMap((order) => {
    if (order.outcome.kind !== 'rejected' || order.metOutage) return [];
    const [[before], [increase]] = [timeline.baselinesBefore(order.sentMs), sales.baselinesBefore(order.sentMs)];
    const after = timeline.firstReadAfter(order.endedMs);
    if (before === undefined || increase === undefined || after === undefined) return [];
    // The read may be stale, so the stock must also suffice when it is counted down from its last increase.
    const left = Math.min(leftAtLeast(before, order.endedMs), leftAtLeast(increase, order.endedMs));
    // This includes the order itself, and concurrent ones that may have reserved stock before they were rejected.
    const needed = timeline.refundable(order);
    const isConfirmed =
      after.quantity >= Math.max(order.quantity, leftAtLeast(before, after.endedMs)) &&
      after.quantity <= before.quantity;
    if (left < needed || !isConfirmed) return [];
    return (
      `An order of ${order.quantity} ${toy} was rejected at ${seconds(order.endedMs)}, although reads showed ` +
      `${before.quantity} in stock at ${seconds(before.endedMs)} and ${after.quantity} at ${seconds(after.endedMs)}.`
    );
  });
}

/** Returns the first read, and each that shows more than its predecessor. Its value may be as old as that predecessor. */
function increases(reads: readonly ReadEvent[]): readonly ReadEvent[] {
  return reads.flatMap((read, offset) => {
    const previous = reads[offset - 1];
    if (previous === undefined) return read;
    return read.quantity > previous.quantity ? { ...read, sentMs: previous.sentMs } : [];
  });
}

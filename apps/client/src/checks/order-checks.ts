import type { Finding, History, OrderEvent } from './history.js';
import { isPlaced } from './toy-timeline.js';
import { counted, seconds } from './wording.js';

/** Checks that every acknowledged order was read back with the toy, quantity and cost that the client recorded. */
export function checkDurableOrders({ orders, mismatches, unverified, lookupRouteFailure }: History): Finding {
  if (lookupRouteFailure !== undefined)
    return { status: 'not-checked', detail: 'Orders cannot be read back until GET /orders/:number works.' };
  const placed = orders.filter(isPlaced).length;
  const different = mismatches.filter(({ unavailable }) => unavailable !== true);
  const unread = unverified + mismatches.length - different.length;
  if (different.length > 0) {
    const others = unread > 0 ? ` Another ${unread} could not be checked.` : '';
    const detail = `The store lost or changed ${different.length} of ${counted(placed, 'order')}.${others}`;
    return { status: 'failed', detail, examples: different.map((mismatch) => mismatch.detail) };
  }
  if (placed === 0) return { status: 'not-checked', detail: 'No order was acknowledged.' };
  if (unread > 0) {
    const detail = `${unread} of ${counted(placed, 'order')} could not be read back. Keep the store running until the client ends.`;
    return { status: 'not-checked', detail };
  }
  return { status: 'passed', detail: `The client read back ${counted(placed, 'order')}.` };
}

/** Checks that no two acknowledgements carry the same number, even if the two orders have the same content. */
export function checkUniqueNumbers({ orders }: History): Finding {
  const firstByNumber = new Map<number, OrderEvent>();
  const examples: string[] = [];
  const describe = ({ quantity, toy, endedMs }: OrderEvent): string => `${quantity} ${toy} at ${seconds(endedMs)}`;
  for (const order of orders) {
    if (order.outcome.kind !== 'placed') continue;
    const { number } = order.outcome;
    const first = firstByNumber.get(number);
    if (first === undefined) firstByNumber.set(number, order);
    else examples.push(`Number ${number} was assigned to ${describe(first)} and to ${describe(order)}.`);
  }
  if (examples.length > 0)
    return { status: 'failed', detail: `${counted(examples.length, 'order')} received a duplicate number.`, examples };
  if (firstByNumber.size < 2) return { status: 'not-checked', detail: 'Fewer than two orders were acknowledged.' };
  return { status: 'passed', detail: `${firstByNumber.size} orders received different numbers.` };
}

/**
 * Describes whether the store acknowledged an order after the last outage. That is not graded: a pass would need a
 * visible outage, and the client cannot know whether enough replicas were running.
 */
export function checkRecovery({ orders }: History): Finding {
  if (!orders.some(isPlaced)) return { status: 'not-checked', detail: 'No order was acknowledged.' };
  const affected = orders.filter(({ metOutage }) => metOutage);
  if (affected.length === 0) {
    const detail = 'No order was affected by an outage. Either no process was killed, or the store hid the failover.';
    return { status: 'not-checked', detail };
  }
  const lastSentMs = affected.reduce((last, { sentMs }) => Math.max(last, sentMs), -Infinity);
  const recovered = orders.filter((order) => isPlaced(order) && order.sentMs >= lastSentMs).length;
  const outage = `${counted(affected.length, 'order')} failed or needed a retry`;
  if (recovered > 0)
    return {
      status: 'not-checked',
      detail: `${outage}, and the store acknowledged ${recovered} after the last of them was sent.`,
    };
  const detail = `${outage}, and the store acknowledged none after the last one. Either it did not recover, or the run ended too early.`;
  return { status: 'not-checked', detail };
}

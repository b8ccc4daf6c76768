import type { History, OrderEvent } from './history.js';

const ordersNamedMax = 4;

/** Formats a count with a regular English noun: `1 order`, `2 orders`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

export function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(3)} s`;
}

/** Names acknowledged orders by their numbers: `order 7`, `orders 7, 8, 9, 10 and 3 more`. */
export function orderNames(orders: readonly OrderEvent[]): string {
  const numbers = orders.flatMap(({ outcome }) => (outcome.kind === 'placed' ? [outcome.number] : []));
  const more = numbers.length > ordersNamedMax ? ` and ${numbers.length - ordersNamedMax} more` : '';
  return `${numbers.length === 1 ? 'order' : 'orders'} ${numbers.slice(0, ordersNamedMax).join(', ')}${more}`;
}

/** Returns a sentence to append to a check's result if only the first stock reads of the run were examined. */
export function omissionNote({ reads, readsOmitted }: History): string {
  return readsOmitted > 0
    ? ` Only the first ${reads.length} of ${reads.length + readsOmitted} reads were examined.`
    : '';
}

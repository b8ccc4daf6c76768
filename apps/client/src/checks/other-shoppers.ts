import type { History, OrderEvent, OtherOrder } from './history.js';

/**
 * To detect other shoppers, the client looks up gaps in its order numbers: one for each of its orders that has an
 * unknown outcome or was rejected (up to `rejectedLookupsMax`), plus this many.
 */
const spareLookupsCount = 50;
const spareFollowingCount = 4;
const rejectedLookupsMax = 1_000;

/**
 * Returns the order numbers that would reveal other shoppers: the first gaps between the numbers that the clients were
 * given, and a few numbers outside their range. A gap alone proves nothing, because a store may count in steps or
 * spend numbers on rejected orders. Other shoppers of a store with random numbers remain undetected.
 */
export function numbersToLookUp({ orders }: History): { gaps: readonly number[]; outside: readonly number[] } {
  const given = new Set(orders.flatMap(numberOf));
  const recent = numbersOfThisRun(orders);
  const [lowest, highest] = [recent[0], recent.at(-1)];
  if (lowest === undefined || highest === undefined) return { gaps: [], outside: [] };
  const step = recent.reduce((divisor, number) => greatestCommonDivisor(divisor, number - lowest), 0);
  const unused = (range: { from: number; to: number; count: number }): readonly number[] => {
    const found = new Set<number>();
    // Probe consecutive order numbers too. If this client's numbers rise by 2, another client may get those between.
    for (const stride of [1, step || 1]) {
      let left = range.count;
      for (let number = range.from; number < range.to && left > 0; number += stride) {
        if (given.has(number)) continue;
        found.add(number);
        left -= 1;
      }
    }
    return [...found];
  };
  const countOf = (kind: OrderEvent['outcome']['kind']): number =>
    orders.filter(({ outcome }) => outcome.kind === kind).length;
  const unknown = countOf('unknown');
  const gapsCount = unknown + Math.min(countOf('rejected'), rejectedLookupsMax) + spareLookupsCount;
  return {
    gaps: unused({ from: lowest, to: highest, count: gapsCount }),
    outside: [
      ...(lowest === 1 ? [0] : []),
      ...unused({ from: highest, to: Number.MAX_SAFE_INTEGER, count: unknown + spareFollowingCount }),
    ],
  };
}

/**
 * Returns the time from which {@link firstOutsideOrder} can detect orders of shoppers other than the test clients. That
 * is the time of the clients' first sale, because orders with lower numbers may predate the test. If the store has no
 * such orders, the whole test is covered and the result is -Infinity.
 */
export function coveredSinceMs({ orders, otherOrders }: History): number {
  const [lowest = Infinity] = numbersOfThisRun(orders);
  if (lowest <= 1 && otherOrders.every(({ number }) => number > lowest)) return -Infinity;
  return orders.filter(isSaleOfThisRun).reduce((first, { endedMs }) => Math.min(first, endedMs), Infinity);
}

/** Excludes orders resumed from an earlier client run (`sentMs` is -Infinity), whose order numbers may be old. */
function isSaleOfThisRun({ outcome, sentMs }: OrderEvent): boolean {
  return outcome.kind === 'placed' && sentMs > -Infinity;
}

function numbersOfThisRun(orders: readonly OrderEvent[]): readonly number[] {
  return orders
    .filter(isSaleOfThisRun)
    .flatMap(numberOf)
    .sort((a, b) => a - b);
}

function numberOf({ outcome }: OrderEvent): readonly number[] {
  return outcome.kind === 'placed' ? [outcome.number] : [];
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}

/**
 * Returns the first order that a shopper other than the test clients placed during the run. An order does not count if
 * it may be one of the clients' own orders whose outcome is unknown.
 */
export function firstOutsideOrder({ orders, otherOrders }: History): OtherOrder | undefined {
  const unknown = orders.filter(({ outcome }) => outcome.kind === 'unknown');
  const [lowest = -Infinity] = numbersOfThisRun(orders);
  return otherOrders.find(({ number, content }) => {
    if (number < lowest) return false;
    const offset = unknown.findIndex(
      ({ toy, quantity }) => toy.toLowerCase() === content?.toy.toLowerCase() && quantity === content.quantity,
    );
    if (offset >= 0) unknown.splice(offset, 1);
    return offset < 0;
  });
}

/** Returns the message that the stock checks are inconclusive, because another shopper may have placed orders. */
export function otherShoppersNote({ number, content }: OtherOrder): string {
  const evidence =
    content === undefined
      ? `The client could not find out who placed order ${number}`
      : `The store has order ${number}, which this client did not place`;
  return `${evidence}, so another shopper may have sold the toy out and caused a restock. Run one client process at a time.`;
}

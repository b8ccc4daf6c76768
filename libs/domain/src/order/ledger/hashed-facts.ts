import { optionalContentOf, type OrderContent } from '@toystore/contracts';
import type { FinishedKey } from './settlement.js';
import type { Settlement } from './order-command.js';
import type { PlacedOrder } from './placed-orders.js';
import { hash64 } from './state-hash.js';

/*
 * These functions build the strings ("facts") that are hashed. The hashes are stored in logs and snapshots, and
 * replicas of different releases compare them. An order that does not use a newer field must therefore produce the same
 * string as it did before that field existed.
 */

/** Hashes the content of an order. A request that repeats an idempotency key must have the same fingerprint. */
export function fingerprintOf(order: OrderContent): string {
  return hash64(`${order.quantity} ${order.name}${optionalFact(order)}`);
}

export function factOfOrder(order: PlacedOrder): string {
  return `order|${order.number}|${order.name}|${order.quantity}${optionalFact(order)}`;
}

export function factOfKey({ key, fingerprint, settlement, finishedAt }: FinishedKey): string {
  const ended = settlement.kind === 'placed' ? placedFact(settlement) : settlement.reason;
  return `key|${ended}|${finishedAt}|${fingerprint}|${key}`;
}

function placedFact({ number, version }: Extract<Settlement, { kind: 'placed' }>): string {
  return version === undefined ? String(number) : `${number}@${version}`;
}

/** Serializes the optional fields after a line break, which cannot occur in a product name. */
function optionalFact(order: OrderContent): string {
  const content = optionalContentOf(order);
  return content === undefined ? '' : `\n${JSON.stringify(content)}`;
}

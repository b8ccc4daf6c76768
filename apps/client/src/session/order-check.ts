import { isSameContent, type StoreOrderResult } from '@toystore/contracts';
import type { AcknowledgedOrder } from '../records/order-records.js';

/**
 * Compares the response to `GET /orders/:number` with the client's record. Returns a description of the mismatch, or
 * undefined if they match.
 */
export function compareWithRecord(record: AcknowledgedOrder, response: StoreOrderResult): string | undefined {
  const { number, name, quantity } = record;
  switch (response.kind) {
    case 'order': {
      const { order } = response;
      if (order.number === number && isSameContent(order, record)) return compareCosts(record, order.cost);
      return `order ${number} was acknowledged as ${quantity} ${name}, but the store returns ${order.quantity} ${order.name} as order ${order.number}`;
    }
    case 'absent':
      return `order ${number} (${quantity} ${name}) was acknowledged, but the store does not have it`;
    case 'unavailable':
      return `order ${number} could not be checked: ${response.detail}`;
  }
}

/** A missing cost is not a mismatch: orders that were stored before release 0.2.0 have none. */
function compareCosts({ number, cost }: AcknowledgedOrder, reported: number | undefined): string | undefined {
  if (cost === undefined || reported === undefined || cost === reported) return undefined;
  return `order ${number} was acknowledged with a cost of ${cost.toFixed(2)}, but the store reports ${reported.toFixed(2)}`;
}

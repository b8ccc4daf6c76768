import { isSameContent, type OrderView } from '@toystore/contracts';
import type { OrderRecord } from '../shopping/order-record.js';

/**
 * Compares the responses that shoppers received with the stored orders, and returns a description of each violation.
 *
 * Every acknowledged order must be stored with its number and content. No number may belong to two keys, and numbers
 * must be contiguous from 0. There may be no more orders than acknowledged and unknown outcomes together, because a
 * rejected key never becomes an order.
 */
export function judgeOrders(records: readonly OrderRecord[], stored: readonly OrderView[]): string[] {
  const violations: string[] = [];
  const byNumber = new Map<number, OrderView>();
  for (const order of stored) {
    if (byNumber.has(order.number)) violations.push(`Order ${order.number} is listed twice.`);
    byNumber.set(order.number, order);
  }
  for (let number = 0; number < byNumber.size; number++) {
    if (!byNumber.has(number))
      violations.push(`There is no order ${number}, although there are ${byNumber.size} orders: numbers have a gap.`);
  }
  const keyOfNumber = new Map<number, string>();
  let unknown = 0;
  for (const record of records) {
    if (record.kind === 'unknown') unknown++;
    if (record.kind !== 'acknowledged') continue;
    const other = keyOfNumber.get(record.number);
    if (other !== undefined)
      violations.push(`Order ${record.number} was acknowledged for two keys: ${other} and ${record.key}.`);
    keyOfNumber.set(record.number, record.key);
    const order = byNumber.get(record.number);
    if (order === undefined) {
      violations.push(`Order ${record.number} (${record.quantity} × ${record.name}) was acknowledged but is missing.`);
    } else if (!isSameContent(order, record)) {
      violations.push(
        `Order ${record.number} was acknowledged as ${record.quantity} × ${record.name} and is stored as ${order.quantity} × ${order.name}.`,
      );
    }
  }
  const unexplained = byNumber.size - keyOfNumber.size - unknown;
  if (unexplained > 0) {
    violations.push(
      `There are ${byNumber.size} orders, but only ${keyOfNumber.size} were acknowledged and ${unknown} are unknown: ${unexplained} were placed twice or without a request.`,
    );
  }
  return violations;
}

import {
  fromSpreadsheetText,
  isSameContent,
  optionalFields,
  type OrderContent,
  type OrderView,
  toCents,
} from '@toystore/contracts';
import { CsvError, parse } from 'csv-parse/sync';
import { LabError } from '../lab-error.js';
import type { ReplicaSnapshot } from './store-snapshot.js';
import type { Violation } from './violation.js';

/** An order that a client has recorded as acknowledged. */
export interface AcknowledgedOrder extends OrderContent {
  readonly number: number;
  /** The order's idempotency key, if the client recorded it. */
  readonly key?: string | undefined;
  /** The order's total cost as stated in the response, if the client recorded it. */
  readonly cost?: number | undefined;
  /** The client's file from which this order was read. */
  readonly source: string;
}

/**
 * Parses a client's order file: a header with at least `number,name,quantity`, then one order per line. `warn`
 * receives a message for all text that is not checked, such as a last line that a crash truncated.
 */
export function parseOrderRecords(
  text: string,
  source: string,
  warn: (message: string) => void = () => undefined,
): readonly AcknowledgedOrder[] {
  // No cell contains a line break, so only the text after the last one can be a truncated line.
  const end = Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1 || text.length;
  const [columns = [], ...rows] = readRows(text.slice(0, end), source);
  const [number, name, quantity, key, cost] = ['number', 'name', 'quantity', 'key', 'cost'].map((column) =>
    columns.indexOf(column),
  ) as [number, number, number, number, number];
  if (number < 0 || name < 0 || quantity < 0) {
    throw new LabError(
      'invalid-command',
      `${source} is not a client's order file: its first line must name the columns number,name,quantity.`,
    );
  }
  const optional = optionalFields.filter(({ field }) => columns.includes(field));
  const warnOf = (offset: number, what: string): void => warn(`${source}, line ${offset + 2} ${what}`);
  const toOrder = (cells: readonly string[], offset: number): AcknowledgedOrder => {
    if (cells.slice(columns.length).some((cell) => cell !== ''))
      warnOf(offset, 'has more cells than the header. The extra cells are not checked.');
    const order = {
      number: Number(cells[number]),
      name: fromSpreadsheetText(cells[name] ?? ''),
      quantity: Number(cells[quantity]),
      ...Object.fromEntries(
        optional.map(({ field }) => [field, fromSpreadsheetText(cells[columns.indexOf(field)] ?? '')]),
      ),
      key: key < 0 ? undefined : cells[key],
      ...(cells[cost] ? { cost: Number(cells[cost]) } : {}),
      source,
    };
    const hasValidCost = toCents(order.cost ?? 0) !== undefined;
    if (
      !Number.isSafeInteger(order.number) ||
      !Number.isSafeInteger(order.quantity) ||
      order.name === '' ||
      !hasValidCost
    ) {
      throw new LabError('invalid-command', `${source}, line ${offset + 2} is not a valid order: '${cells.join(',')}'`);
    }
    return order;
  };
  const orders = rows.map(toOrder);
  const last = text.slice(end);
  if (last.trim() === '') return orders;
  try {
    const [cells = []] = readRows(last, source);
    // Order files have costs with two decimals, so a shorter one at the very end may have lost digits.
    const isCostCut = cost === cells.length - 1 && /^\d+(?:\.\d?)?$/.test(cells[cost] ?? '');
    if (cells.length >= columns.length) {
      const order = toOrder(isCostCut ? cells.slice(0, -1) : cells, rows.length);
      if (isCostCut)
        warnOf(rows.length, 'may be truncated, so its cost is not checked. If it is complete, end it with a newline.');
      return [...orders, order];
    }
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
  }
  warnOf(rows.length, `is not a complete order, and is not checked: ${JSON.stringify(last.slice(0, 200))}`);
  return orders;
}

function readRows(text: string, source: string): readonly (readonly string[])[] {
  try {
    return parse(text, { bom: true, relax_column_count: true, record_delimiter: ['\r\n', '\n', '\r'] });
  } catch (cause) {
    if (!(cause instanceof CsvError)) throw cause;
    throw new LabError('invalid-command', `${source} is not a client's order file: ${cause.message}`, { cause });
  }
}

/** Checks that the replica has every acknowledged order, with the toy, quantity and cost that the client recorded. */
export function acknowledgedViolations(
  acknowledged: readonly AcknowledgedOrder[],
  replica: { readonly audit: Pick<ReplicaSnapshot['audit'], 'replica'>; readonly orders: ReplicaSnapshot['orders'] },
): readonly Violation[] {
  const held = new Map<number, OrderView>(replica.orders.map((order) => [order.number, order]));
  return acknowledged.flatMap((record) => {
    const { number, name, quantity, source } = record;
    const order = held.get(number);
    if (order !== undefined && isSameContent(order, record))
      return costViolations(record, order, replica.audit.replica);
    const found = order === undefined ? 'it does not exist' : `it is ${order.quantity} ${order.name}`;
    return [
      {
        invariant: 'acknowledged-orders' as const,
        subject: replica.audit.replica,
        detail: `Order ${number} was acknowledged as ${quantity} ${name} (${source}), but ${found}.`,
      },
    ];
  });
}

/**
 * Compares an order's cost as the client recorded it and as the replica stores it. A missing cost is not a violation,
 * because orders and snapshots that were stored before 0.2.0 have none.
 */
function costViolations(
  { number, cost, source }: AcknowledgedOrder,
  order: OrderView,
  subject: string,
): readonly Violation[] {
  if (cost === undefined || order.cost === undefined || cost === order.cost) return [];
  const detail = `Order ${number} was acknowledged with a cost of ${cost.toFixed(2)} (${source}), but its cost is ${order.cost.toFixed(2)}.`;
  return [{ invariant: 'acknowledged-orders', subject, detail }];
}

/** Finds order numbers that were given to two different purchases, and idempotency keys that got two numbers. */
export function duplicateViolations(acknowledged: readonly AcknowledgedOrder[]): readonly Violation[] {
  const byNumber = new Map<number, AcknowledgedOrder>();
  const byKey = new Map<string, AcknowledgedOrder>();
  const violations: Violation[] = [];
  for (const order of acknowledged) {
    const sameNumber = byNumber.get(order.number);
    // A repeated number with the same idempotency key is not a duplicate: the order was recorded again after a crash.
    if (sameNumber !== undefined && (order.key === undefined || sameNumber.key !== order.key)) {
      violations.push({
        invariant: 'acknowledged-orders',
        subject: order.source,
        detail: `Order number ${order.number} was acknowledged twice, the other time in ${sameNumber.source}.`,
      });
    }
    const sameKey = order.key === undefined ? undefined : byKey.get(order.key);
    if (sameKey !== undefined && sameKey.number !== order.number) {
      violations.push({
        invariant: 'acknowledged-orders',
        subject: order.source,
        detail: `One attempt (key ${order.key}) was acknowledged as order ${sameKey.number} and as order ${order.number}.`,
      });
    }
    byNumber.set(order.number, order);
    if (order.key !== undefined) byKey.set(order.key, order);
  }
  return violations;
}

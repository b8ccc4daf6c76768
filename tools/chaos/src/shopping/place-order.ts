import { setTimeout as sleep } from 'node:timers/promises';
import type { OrderRequest } from '@toystore/contracts';
import { parseVersion } from '../verdict/catalog-version.js';
import type { StockBound } from '../verdict/stock-bound.js';
import type { FrontendClients } from './frontend-clients.js';
import type { ShoppingJournal } from './shopping-journal.js';

export interface PlaceOrderOptions {
  readonly frontends: FrontendClients;
  readonly bound: StockBound;
  readonly journal: ShoppingJournal;
  readonly stop: AbortSignal;
}

/**
 * The error codes after which an order is retried with the same idempotency key. Any other error is a final rejection.
 */
const retryableCodes: ReadonlySet<string> = new Set(['outcome_unknown', 'no_leader', 'unavailable', 'overloaded']);
/** How long after `stop` an order with an unknown outcome is still retried. */
const settleMs = 30_000;
export const retryDelayMs = 100;
export const callDeadlineMs = 12_000;

/**
 * Places one order and records its outcome. While the outcome is unknown, retries at the next frontend with the same
 * idempotency key.
 */
export async function placeOrder(
  order: OrderRequest,
  { frontends, bound, journal, stop }: PlaceOrderOptions,
): Promise<void> {
  const sentAtMs = performance.now();
  const via: string[] = [];
  let giveUpAtMs: number | undefined;
  let why = '';
  bound.attempted(order.name, order.quantity);
  for (;;) {
    if (stop.aborted) giveUpAtMs ??= performance.now() + settleMs;
    if (giveUpAtMs !== undefined && performance.now() > giveUpAtMs) {
      journal.records.push({ kind: 'unknown', ...order, why });
      return;
    }
    const { name: frontend, store } = frontends.own;
    if (!via.includes(frontend)) via.push(frontend);
    try {
      const response = await store.placeOrder({ ...order, deadlineMs: callDeadlineMs });
      if (response.kind === 'placed') {
        bound.sold(order.name, order.quantity, parseVersion(response.version));
        journal.sales.push({ sentAtMs, acknowledgedAtMs: performance.now(), via });
        journal.records.push({ kind: 'acknowledged', ...order, number: response.orderNumber });
        return;
      }
      if (!retryableCodes.has(response.kind)) {
        bound.refused(order.name, order.quantity);
        journal.records.push({ kind: 'refused', ...order, why: response.detail });
        return;
      }
      why = response.detail;
    } catch (error) {
      why = error instanceof Error ? error.message : String(error);
    }
    journal.retries++;
    frontends.moveOn();
    await sleep(retryDelayMs);
  }
}

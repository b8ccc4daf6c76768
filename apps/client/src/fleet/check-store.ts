import type { ShopperApi } from '@toystore/contracts';
import type { RequirementResult, RunReport } from '@toystore/report';
import { randomUUID } from 'node:crypto';
import { checkHistory } from '../checks/check-history.js';
import type { HistoryLog } from '../checks/history-log.js';
import type { History, OtherOrder, RestockRule } from '../checks/history.js';
import { firstOutsideOrder, numbersToLookUp } from '../checks/other-shoppers.js';
import { readFailure } from '../session/attempt-outcome.js';
import type { Interruption } from '../session/run-session.js';
import type { StoreConnection } from '../store/store-connector.js';
import { applyDiagnosis, diagnoseLookups } from './diagnose-lookups.js';

export interface CheckOptions {
  /** The connection for the requests that the checks send after the load test. `checkStore` closes it. */
  readonly connection: Pick<StoreConnection, 'store' | 'isOwnStore' | 'close'>;
  readonly restock: RestockRule;
  readonly interruption: Interruption;
}

/** By how much the order that tests overselling exceeds the highest stock seen. No restock should be this large. */
const oversizeMargin = 1_000_000_000;
const stockRequirements = ['valid-responses', 'fresh-stock', 'no-overselling'];
const int32Max = 2 ** 31 - 1;
const deadlineMs = 10_000;

/**
 * Checks the store's requirements against the recorded load test, and sends the extra requests that this needs. The
 * returned runs include what those requests revealed about failed lookups.
 */
export async function checkStore(
  log: HistoryLog,
  shopped: readonly RunReport[],
  options: CheckOptions,
): Promise<{ readonly runs: readonly RunReport[]; readonly requirements: readonly RequirementResult[] }> {
  const { connection, restock, interruption } = options;
  try {
    const recorded = log.complete(shopped);
    let history = recorded;
    let results = checkHistory(history, restock);
    // Look up other shoppers' orders only if the stock looks wrong, because they serve only to explain that.
    if (results.some(({ id, examples }) => stockRequirements.includes(id) && examples.length > 0))
      history = { ...history, otherOrders: await findOtherOrders(history, options) };
    // This may place orders, so it follows the search for other shoppers' orders.
    const probe = { store: connection.store(), isOwnStore: connection.isOwnStore(), signal: interruption.giveUp };
    const diagnosis = await diagnoseLookups(history, probe);
    const runs = shopped.map((run) => applyDiagnosis(run, diagnosis));
    if (diagnosis.kind !== 'unchanged') history = { ...log.complete(runs), otherOrders: history.otherOrders };
    if (diagnosis.kind === 'no-route') history = { ...history, lookupRouteFailure: diagnosis.example };
    // Skip the oversized test order on this project's own store, because that store may be in production.
    if (!connection.isOwnStore() && !interruption.stop.aborted) {
      const oversized = await sendOversizedOrder(history, connection.store(), interruption.stop);
      if (oversized !== undefined) history = { ...history, oversized };
    }
    if (history !== recorded) results = checkHistory(history, restock);
    return { runs, requirements: results };
  } finally {
    await connection.close();
  }
}

async function findOtherOrders(history: History, { connection, interruption }: CheckOptions): Promise<OtherOrder[]> {
  const { gaps, outside } = numbersToLookUp(history);
  const found: OtherOrder[] = [];
  for (const number of [...gaps, ...outside]) {
    const response = await connection
      .store()
      .order(number, { deadlineMs, signal: interruption.giveUp })
      .catch(readFailure);
    if (response.kind === 'absent') continue;
    if (response.kind === 'order') {
      found.push({ number, content: { toy: response.order.name, quantity: response.order.quantity } });
      if (firstOutsideOrder({ ...history, otherOrders: found }) !== undefined) return found;
      continue;
    }
    // Many third-party stores respond with an error to an order number outside the range that they have issued. Do not
    // take that error as a sign of an order that another client placed.
    if (outside.includes(number) && !connection.isOwnStore() && !interruption.giveUp.aborted) continue;
    found.push({ number });
    if (number > 0) return found;
  }
  return found;
}

/** Tests overselling with one order for far more than the stock. Skipped if the load test placed no order. */
async function sendOversizedOrder(
  { orders, reads }: History,
  store: ShopperApi,
  signal: AbortSignal,
): Promise<History['oversized']> {
  const toy = orders.find(({ outcome }) => outcome.kind === 'placed')?.toy;
  const quantity = reads.reduce((peak, read) => Math.max(peak, read.quantity), 0) + oversizeMargin;
  if (toy === undefined || quantity > int32Max) return undefined;
  const response = await store
    .placeOrder({ key: randomUUID(), name: toy, quantity, deadlineMs, signal })
    .catch(readFailure);
  return { toy, quantity, isPlaced: response.kind === 'placed' };
}

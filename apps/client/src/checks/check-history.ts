import type { RequirementId, RequirementResult } from '@toystore/report';
import { checkFreshStock } from './fresh-stock.js';
import type { Finding, History, RestockRule } from './history.js';
import { checkDurableOrders, checkRecovery, checkUniqueNumbers } from './order-checks.js';
import { checkOverselling } from './overselling.js';
import { isPlaced, toyTimelines } from './toy-timeline.js';
import { counted } from './wording.js';
import { wrongRejections } from './wrong-rejections.js';

const examplesMax = 3;

/** Checks the recorded reads and orders against every requirement for a correct toy store. The function is pure. */
export function checkHistory(history: History, restock: RestockRule): readonly RequirementResult[] {
  const timelines = toyTimelines(history, restock);
  const freshness = checkFreshStock(history, timelines, restock);
  // Reads that may be stale prove nothing about the stock.
  const rejections = freshness.examples === undefined ? wrongRejections(history, timelines, restock) : [];
  return [
    result('valid-responses', 'Responses follow the API', checkResponses(history, rejections)),
    result('durable-orders', 'Acknowledged orders can be read back unchanged', checkDurableOrders(history)),
    result('unique-order-numbers', 'No order number is assigned twice', checkUniqueNumbers(history)),
    result('fresh-stock', 'No read shows the stock from before an acknowledged order', freshness),
    result('no-overselling', 'Nothing is sold beyond the stock', checkOverselling(history, timelines, restock)),
    result('recovery', 'The store accepts orders again after an outage', checkRecovery(history)),
  ];
}

function result(id: RequirementId, title: string, { status, detail, examples = [] }: Finding): RequirementResult {
  return { id, title, status, detail, examples: examples.slice(0, examplesMax) };
}

function checkResponses(history: History, rejections: readonly string[]): Finding {
  const { reads, readsOmitted, orders, wrongAnswers, lookupRouteFailure } = history;
  if (lookupRouteFailure !== undefined) {
    const detail = 'No lookup returned an order. The route GET /orders/:number is missing or does not work.';
    return { status: 'failed', detail, examples: [lookupRouteFailure, ...new Set(wrongAnswers)] };
  }
  if (wrongAnswers.length > 0) {
    const detail = `The client could not use ${counted(wrongAnswers.length, 'response')}.`;
    return { status: 'failed', detail, examples: [...new Set(wrongAnswers)] };
  }
  if (failsEveryOrder(history)) {
    const detail = `No order succeeded (${orders.length} sent), and a lack of stock does not explain it. See the failed requests.`;
    return { status: 'failed', detail };
  }
  if (rejections.length > 0) {
    const detail = `The store rejected ${counted(rejections.length, 'order')} although it had the stock. Report an outage with a 5xx status.`;
    return { status: 'failed', detail, examples: rejections };
  }
  if (reads.length === 0) return { status: 'not-checked', detail: 'No query returned a toy.' };
  const decided = orders.filter(({ outcome }) => outcome.kind === 'placed' || outcome.kind === 'rejected').length;
  const detail = `The responses to ${counted(reads.length + readsOmitted, 'read')} and ${counted(decided, 'order')} were valid.`;
  const undecided = orders.length - decided;
  return {
    status: 'passed',
    detail: undecided > 0 ? `${detail} ${counted(undecided, 'other order')} failed.` : detail,
  };
}

/** Whether the store accepted no order at all, although it should have accepted at least one. */
function failsEveryOrder({ reads, orders }: History): boolean {
  if (orders.some(isPlaced)) return false;
  // Compare orders with the lowest stock ever read, because another shopper may buy between a read and an order.
  const lowestStock = new Map<string, number>();
  for (const { toy, quantity } of reads) lowestStock.set(toy, Math.min(quantity, lowestStock.get(toy) ?? quantity));
  return orders.some(({ toy, quantity, outcome, sentMs, isAborted }) =>
    outcome.kind === 'rejected'
      ? // An order that was resumed from an earlier run may have been rejected in that run, so it does not count.
        sentMs > -Infinity && quantity <= (lowestStock.get(toy) ?? 0)
      : isAborted !== true,
  );
}

import type { ShopperApi } from '@toystore/contracts';
import type { RunReport } from '@toystore/report';
import { randomUUID } from 'node:crypto';
import type { History } from '../checks/history.js';
import { excerpt } from '../report/printable.js';
import { readFailure } from '../session/attempt-outcome.js';

/** Why shoppers could not read orders back. */
export type LookupDiagnosis =
  /** The shoppers' own results stand. */
  | { readonly kind: 'unchanged' }
  /** The store serves other orders, but not these. Each number maps to the failure of its lookup. */
  | { readonly kind: 'lost'; readonly failures: ReadonlyMap<number, string> }
  /** The store is running, but its lookups do not work at all, so they reveal nothing about the orders. */
  | { readonly kind: 'no-route'; readonly example: string };

export interface LookupProbe {
  readonly store: Pick<ShopperApi, 'order' | 'placeOrder' | 'product'>;
  /** This project's store has the route, and receives no test order because it may be in production. */
  readonly isOwnStore: boolean;
  readonly signal: AbortSignal;
}

type Evidence = Pick<History, 'orders' | 'mismatches' | 'lastServedNumber'>;
type LookupFailure = { readonly kind: string; readonly detail: string };

const deadlineMs = 10_000;
/** How often an order's lookup must fail between two successful lookups of another order. */
const confirmations = 3;
/** No further order is examined after this time, because every lookup of a lost order may hang until its deadline. */
const examinationMsMax = 10_000;
const testToysMax = 20;
const unchanged: LookupDiagnosis = { kind: 'unchanged' };

/**
 * A failed lookup can mean a lost order, a missing route or an outage. This function distinguishes them with a control:
 * an order that the store serves now. If it knows no such order, it places one.
 */
export async function diagnoseLookups(evidence: Evidence, probe: LookupProbe): Promise<LookupDiagnosis> {
  const { orders, mismatches, lastServedNumber } = evidence;
  const suspects = mismatches.filter(({ unavailable }) => unavailable === true).map(({ number }) => number);
  const hasRoute = probe.isOwnStore || lastServedNumber !== undefined;
  const newest = orders.flatMap(({ outcome }) => (outcome.kind === 'placed' ? [outcome.number] : [])).at(-1);
  if (newest === undefined || (hasRoute ? suspects : mismatches).length === 0) return unchanged;

  let control = lastServedNumber ?? newest;
  let failure = await lookupFailure(control, probe);
  if (failure !== undefined && !probe.isOwnStore) {
    control = (await placeTestOrder(evidence, probe))?.number ?? newest;
    failure = await lookupFailure(control, probe);
  }
  if (failure === undefined) return { kind: 'lost', failures: await confirmLosses(suspects, control, probe) };
  if (hasRoute || reportsUnknownOrder(failure)) return unchanged;
  // An outage explains a 5xx or a broken connection, unless the store still processes orders.
  const mayBeOutage = failure.kind !== 'absent' && failure.kind !== 'wrong';
  if (mayBeOutage && (await placeTestOrder(evidence, probe)) === undefined) return unchanged;
  // The outage may have ended just before that order.
  if ((await lookupFailure(control, probe)) === undefined || probe.signal.aborted) return unchanged;
  return { kind: 'no-route', example: excerpt(`GET /orders/${control}: ${failure.detail}`) };
}

/** Corrects what a run's shoppers concluded from their failed lookups. */
export function applyDiagnosis(run: RunReport, diagnosis: LookupDiagnosis): RunReport {
  if (diagnosis.kind === 'unchanged') return run;
  if (diagnosis.kind === 'no-route')
    return { ...run, mismatches: [], orders: { ...run.orders, unverified: run.orders.placed } };
  const mismatches = run.mismatches.map((mismatch) => {
    const { client, number } = mismatch;
    const failure = diagnosis.failures.get(number);
    if (failure === undefined) return mismatch;
    const detail = `order ${number} was acknowledged, but its lookup keeps failing while the store serves other orders: ${failure}`;
    return { client, number, detail: excerpt(detail) };
  });
  return { ...run, mismatches };
}

async function confirmLosses(
  suspects: readonly number[],
  control: number,
  probe: LookupProbe,
): Promise<ReadonlyMap<number, string>> {
  const failures = new Map<number, string>();
  const endMs = performance.now() + examinationMsMax;
  for (const suspect of suspects) {
    for (let count = 1; count <= confirmations; count += 1) {
      const failure = await lookupFailure(suspect, probe);
      if (failure === undefined) break;
      if ((await lookupFailure(control, probe)) !== undefined) return failures;
      if (count === confirmations) failures.set(suspect, failure.detail);
    }
    if (performance.now() >= endMs) break;
  }
  return failures;
}

/** Looks an order up, and returns undefined if the store serves it. */
async function lookupFailure(number: number, { store, signal }: LookupProbe): Promise<LookupFailure | undefined> {
  const response = await store.order(number, { deadlineMs, signal }).catch(readFailure);
  return response.kind === 'order' ? undefined : response;
}

/** Orders one item. The result has no number if the toys are sold out, and is undefined if the request failed. */
async function placeTestOrder(
  { orders }: Evidence,
  { store, signal }: LookupProbe,
): Promise<{ readonly number?: number } | undefined> {
  for (const name of [...new Set(orders.map(({ toy }) => toy))].slice(0, testToysMax)) {
    const response = await store
      .placeOrder({ key: randomUUID(), name, quantity: 1, deadlineMs, signal })
      .catch(readFailure);
    if (response.kind === 'placed') return { number: response.orderNumber };
    if (response.kind !== 'insufficient_stock') return undefined;
    // Some frontends also reject orders while their order service is down.
    const read = await store.product(name, { deadlineMs, signal }).catch(readFailure);
    if (read.kind !== 'product' || read.product.quantity > 0) return undefined;
  }
  return {};
}

/**
 * Whether a rejection comes from a handler for orders, as "order not found" does. Only the message distinguishes a
 * store that saves no order from one that lacks the route. A router's message may quote the path, which does not count.
 */
function reportsUnknownOrder({ kind, detail }: LookupFailure): boolean {
  return kind === 'absent' && /\border(?!s)/i.test(detail) && !/route|path|endpoint|implement|support/i.test(detail);
}

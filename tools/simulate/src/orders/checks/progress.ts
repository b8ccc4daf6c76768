import type { OrderPlan } from '../schedule/order-plan.js';
import type { ShopperCall, Shoppers } from '../store/shoppers.js';
import type { Store } from '../store/store.js';

const successes = new Set(['product', 'absent', 'order', 'placed', 'insufficient_stock', 'unknown_product']);
/** The time that a request needs without any delay, for disks and the ordinary network. */
const baseMs = 25;

/** Checks each request of a run whose only fault is slowness. Call the result when the slowness is about to end. */
export function watchProgress(store: Store, shoppers: Shoppers, plan: OrderPlan): () => void {
  const violate = (detail: string): void => store.world.violate('Slow Not Dead', detail);
  const terms = (): string => `${store.leader?.state?.term} and ${store.catalog.epoch}`;
  const termsBefore = terms();
  const calls: ShopperCall[] = [];
  shoppers.onCall = (call) => {
    calls.push(call);
    if (!successes.has(call.outcome))
      violate(`${call.what} ends as ${call.outcome} after ${Math.round(call.tookMs)} ms`);
  };
  return () => {
    if (terms() !== termsBefore) violate(`the terms of orders and catalog went from ${termsBefore} to ${terms()}`);
    const roundTripMs = Math.max(
      0,
      ...plan.faults.map(({ fault }) => (fault.kind === 'slow links' ? fault.roundTripMs : 0)),
    );
    // An order needs five round trips. With several shoppers, it also waits for the batch in flight, which needs three.
    const budgetsMs = {
      'GET /products': 3 * roundTripMs + 2 * store.readMs,
      'POST /orders': (plan.shoppers.wishes.length === 1 ? 6 : 8) * roundTripMs,
    };
    for (const [route, budgetMs] of Object.entries(budgetsMs)) {
      const times = calls.flatMap(({ what, tookMs }) => (what.startsWith(route) ? [tookMs] : [])).sort((a, b) => a - b);
      const medianMs = times[(times.length - 1) >> 1] ?? 0;
      if (medianMs > budgetMs + baseMs)
        violate(`the median ${route} takes ${Math.round(medianMs)} ms at round trips of ${roundTripMs} ms`);
    }
  };
}

import { maySendAgain, type OpenPurchases } from './open-purchases.js';
import { placeOrder } from './place-order.js';
import type { Outcome, Placed, Purchase, Unconfirmed } from './purchase.js';
import { fetchCurrency } from './store-api.js';

/** The number of attempts that the page makes by itself before it leaves the retry to the shopper. */
const attemptsMax = 5;
const retryDelayMs = 1_000;

/** What is known about a purchase that has no definite outcome. */
export type Pending = Unconfirmed | Extract<Outcome, { kind: 'not_sent' }>;

interface SubmitOptions {
  readonly known: Pending;
  /** Ends the retries. The attempt that is running still completes. */
  readonly signal: AbortSignal;
  readonly onRetry: (known: Pending) => void;
}

/** Sends confirmed purchases. Every attempt has the same idempotency key, so an order is placed at most once. */
export class Checkout {
  /** @param saveReceipt is called before the key of a placed order is forgotten */
  constructor(
    private readonly open: OpenPurchases,
    private readonly saveReceipt: (purchase: Purchase, placed: Placed) => void,
  ) {}

  async submit(purchase: Purchase, { known, signal, onRetry }: SubmitOptions): Promise<Outcome> {
    for (let attempt = 1; !signal.aborted; attempt++) {
      const { currency } = await fetchCurrency();
      if (known.kind === 'unconfirmed' && !maySendAgain(known)) break;
      let delayMs = retryDelayMs;
      if (currency !== undefined) {
        const isShared = known.kind === 'unconfirmed';
        if (known.kind === 'not_sent') known = { kind: 'unconfirmed', sinceMs: Date.now() };
        this.open.keep({ purchase, sinceMs: known.sinceMs, isShared });
        const result = await placeOrder(purchase, currency);
        // Another tab may have sent the order in the meantime.
        const isOnlyAttempt = !isShared && this.open.find(purchase.key)?.isShared === false;
        if (result.kind === 'unknown') delayMs = result.retryAfterMs ?? delayMs;
        else if (result.kind !== 'invalid' || isOnlyAttempt) {
          if (result.kind === 'placed') this.saveReceipt(purchase, result);
          this.open.settle(purchase);
          return result;
        }
      }
      if (attempt === attemptsMax || signal.aborted) break;
      onRetry(known);
      await new Promise((resolve) => setTimeout(resolve, delayMs));
    }
    return known;
  }
}

import type { OpenPurchases } from './open-purchases.js';
import { idle, isOpen, nextPurchase, type PurchaseEvent, type PurchaseState } from './purchase.js';
import { placeOrder } from './store-api.js';

/** Runs the current purchase of each toy, whether or not the page shows that toy. */
export class Checkout {
  private readonly states = new Map<string, PurchaseState>();

  constructor(
    private readonly open: OpenPurchases,
    private readonly onChange: (name: string, state: PurchaseState) => void,
  ) {}

  /** Restores the purchases that an earlier page load left without an outcome. Nothing is sent. */
  restore(): void {
    for (const purchase of this.open.all()) this.take(purchase.name, { kind: 'restored', purchase });
  }

  stateOf(name: string): PurchaseState {
    return this.states.get(name) ?? idle;
  }

  take(name: string, event: PurchaseEvent): void {
    const before = this.stateOf(name);
    const state = nextPurchase(before, event);
    if (state === before) return;
    this.states.set(name, state);
    // The listener saves the receipt before the idempotency key is forgotten.
    this.onChange(name, state);
    if (isOpen(state)) this.open.keep(state.purchase);
    else this.open.settle(name);
    if (state.kind === 'sending')
      void placeOrder(state.purchase).then((result) => this.take(name, { kind: 'responded', result }));
    if (state.kind === 'waiting') setTimeout(() => this.take(name, { kind: 'retry_due' }), state.retryAfterMs);
  }
}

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

  /**
   * Offers the purchases that any tab has left without an outcome, and stops offering those that another tab has settled
   * or that are too old to retry. Nothing is sent.
   */
  restore(): void {
    const purchases = this.open.all();
    const keys = new Set(purchases.map(({ key }) => key));
    for (const [name, state] of this.states)
      if (isOpen(state) && state.mayBePlaced && !keys.has(state.purchase.key)) this.step(name, { kind: 'dismissed' });
    for (const purchase of purchases) this.step(purchase.name, { kind: 'restored', purchase });
  }

  stateOf(name: string): PurchaseState {
    return this.states.get(name) ?? idle;
  }

  take(name: string, event: PurchaseEvent): void {
    // An order must not be sent on outdated knowledge of the other tabs, or of the age of its key.
    if (event.kind === 'buy' || event.kind === 'check_again' || event.kind === 'retry_due') this.restore();
    this.step(name, event);
  }

  private step(name: string, event: PurchaseEvent): void {
    const before = this.stateOf(name);
    const state = nextPurchase(before, event);
    if (state === before) return;
    this.states.set(name, state);
    // The listener saves the receipt before the idempotency key is forgotten.
    this.onChange(name, state);
    if (event.kind !== 'restored') this.save(name, before, state);
    if (state.kind === 'sending')
      void placeOrder(state.purchase, state).then((result) => this.take(name, { kind: 'responded', result }));
    if (state.kind === 'waiting') setTimeout(() => this.take(name, { kind: 'retry_due' }), state.retryAfterMs);
  }

  /** A purchase is stored exactly while it may have been placed, so that a reload casts no doubt on a definite outcome. */
  private save(name: string, before: PurchaseState, state: PurchaseState): void {
    if (isOpen(state) && (state.kind === 'sending' || state.mayBePlaced)) this.open.keep(state.purchase);
    else if (isOpen(before)) this.open.settle(name, { key: before.purchase.key, unlessShared: isOpen(state) });
  }
}

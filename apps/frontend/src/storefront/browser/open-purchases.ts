import type { JsonStorage } from './json-storage.js';
import { isPurchase, type Purchase } from './purchase.js';

/**
 * Stores the purchases whose outcome is not yet known, for the lifetime of the browser tab. A reload during an order
 * must not lose the idempotency key, because only a retry with that key can determine whether the order was placed.
 */
export class OpenPurchases {
  private static readonly item = 'open-purchases';
  private readonly byName: Map<string, Purchase>;
  private isWritten = true;

  constructor(private readonly storage: JsonStorage) {
    const stored = storage.read(OpenPurchases.item);
    const purchases = Array.isArray(stored) ? stored.filter(isPurchase) : [];
    this.byName = new Map(purchases.map((purchase) => [purchase.name, purchase]));
  }

  /** Whether every open purchase would survive a reload. */
  get areSaved(): boolean {
    return this.isWritten || this.byName.size === 0;
  }

  all(): Purchase[] {
    return [...this.byName.values()];
  }

  keep(purchase: Purchase): void {
    if (this.byName.get(purchase.name)?.key === purchase.key) return;
    this.byName.set(purchase.name, purchase);
    this.write();
  }

  settle(name: string): void {
    if (this.byName.delete(name)) this.write();
  }

  private write(): void {
    this.isWritten = this.storage.write(OpenPurchases.item, this.all());
  }
}

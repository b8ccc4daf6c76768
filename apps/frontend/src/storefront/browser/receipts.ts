import type { OrderView } from '@toystore/contracts';
import type { JsonStorage } from './json-storage.js';
import { isPurchase, type Purchase } from './purchase.js';

/** The browser's record of an order that it placed. */
export interface Receipt {
  readonly purchase: Purchase;
  readonly orderNumber: number;
  readonly cost?: number | undefined;
  /**
   * The store's time of the order. It is missing if the store has none, or if the receipt was saved before release
   * 0.9.0.
   */
  readonly time?: string | undefined;
  readonly storeTag: string;
  /** The browser's clock, which only sorts the receipts. */
  readonly placedAtMs: number;
  /** Set once the store no longer has the order. */
  readonly isLost?: boolean;
  /**
   * Set with `isLost`, which is then final, because a later order may have the same number and content. A page of release
   * 0.10.0 does not set it, and takes every order with a note for lost, because the store's lookup returns no note.
   */
  readonly isLossCertain?: boolean;
}

const receiptsMax = 200;

/** Stores the latest receipts. Each is a separate item, so that two tabs never overwrite each other's orders. */
export class Receipts {
  private readonly unsaved = new Map<string, Receipt>();
  private readonly prefix: string;

  /** @param path the page's path, because a proxy may serve several stores from one origin */
  constructor(
    private readonly storage: JsonStorage,
    path: string,
  ) {
    this.prefix = `receipt ${path} `;
  }

  /** Whether every receipt would survive a reload. */
  get areSaved(): boolean {
    return this.unsaved.size === 0;
  }

  /** Returns the receipts of one store, newest first. */
  of(storeTag: string): Receipt[] {
    return this.all().filter((receipt) => receipt.storeTag === storeTag);
  }

  has({ key }: Purchase): boolean {
    return this.unsaved.has(key) || isReceipt(this.storage.read(this.prefix + key));
  }

  save(receipt: Receipt): void {
    this.remove(receipt);
    for (const oldest of this.all().slice(receiptsMax - 1)) this.remove(oldest);
    // A store that issues a number again no longer has the earlier order with that number.
    for (const other of this.of(receipt.storeTag)) if (other.orderNumber === receipt.orderNumber) this.markLost(other);
    this.write(receipt);
  }

  markLost(receipt: Receipt): void {
    this.write({ ...receipt, isLost: true, isLossCertain: true });
  }

  private write(receipt: Receipt): void {
    this.remove(receipt);
    if (!this.storage.write(this.prefix + receipt.purchase.key, receipt))
      this.unsaved.set(receipt.purchase.key, receipt);
  }

  remove({ purchase }: Receipt): void {
    this.unsaved.delete(purchase.key);
    this.storage.remove(this.prefix + purchase.key);
  }

  private all(): Receipt[] {
    const keys = this.storage.keys().filter((key) => key.startsWith(this.prefix));
    const saved = keys.map((key) => this.storage.read(key)).filter(isReceipt);
    return [...saved, ...this.unsaved.values()].sort((a, b) => b.placedAtMs - a.placedAtMs);
  }
}

/** Whether the store's order is the one on the receipt. The cost and the time count only if both have them. */
export function isReceiptFor({ purchase, cost, time }: Receipt, order: OrderView): boolean {
  return (
    order.name === purchase.name &&
    order.quantity === purchase.quantity &&
    (order.cost === undefined || cost === undefined || order.cost === cost) &&
    (order.time === undefined || time === undefined || order.time === time)
  );
}

function isReceipt(value: unknown): value is Receipt {
  const candidate = value as Partial<Receipt> | null | undefined;
  return (
    isPurchase(candidate?.purchase) &&
    Number.isSafeInteger(candidate.orderNumber) &&
    Number.isFinite(candidate.placedAtMs) &&
    (candidate.cost === undefined || Number.isFinite(candidate.cost))
  );
}

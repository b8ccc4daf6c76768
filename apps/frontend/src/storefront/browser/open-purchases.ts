import { JsonStorage } from './json-storage.js';
import { isPurchase, type Purchase } from './purchase.js';

/** The store remembers an idempotency key at least this long. A later retry could place the order a second time. */
const keyLifetimeMs = 24 * 60 * 60 * 1000;
/** Beyond this number, the oldest purchases that can no longer be sent are forgotten. */
const expiredMax = 200;
/** The item in which release 0.10.0 stored the purchases of one tab. */
const tabItem = 'open-purchases';

export interface OpenPurchase {
  readonly purchase: Purchase;
  /** The browser's clock when the order was first sent. */
  readonly sinceMs: number;
  /** Whether the order has been sent again, so that the sender of the first attempt does not know about every attempt. */
  readonly isShared?: boolean;
}

/** Whether the store certainly still remembers the key of an order that was first sent at `sinceMs`. */
export function maySendAgain({ sinceMs }: Pick<OpenPurchase, 'sinceMs'>): boolean {
  return Date.now() - sinceMs < keyLifetimeMs;
}

/**
 * Stores the purchases that may have been placed, for all tabs. Closing a tab must not lose the idempotency key, because
 * only a retry with that key can determine whether the order was placed. Each purchase is a separate item, so that two
 * tabs never overwrite each other's.
 */
export class OpenPurchases {
  private readonly unsaved: Map<string, OpenPurchase> = new Map();
  private readonly prefix: string;

  /** @param path the page's path, because a proxy may serve several stores from one origin */
  constructor(
    tabStorage: JsonStorage,
    private readonly storage: JsonStorage = new JsonStorage(() => localStorage),
    path: string = location.pathname,
  ) {
    this.prefix = `open-purchase ${path} `;
    const earlier = tabStorage.read(tabItem);
    for (const purchase of Array.isArray(earlier) ? earlier.filter(isPurchase) : [])
      this.keep(this.find(purchase.key) ?? { purchase, sinceMs: Date.now() });
    if (this.areSaved) tabStorage.remove(tabItem);
  }

  /** Whether every open purchase would survive a reload. */
  get areSaved(): boolean {
    return this.unsaved.size === 0;
  }

  /** Returns the purchases, newest first. */
  all(): OpenPurchase[] {
    const items = this.storage.keys().filter((item) => item.startsWith(this.prefix));
    const saved = items.map((item) => this.storage.read(item)).filter(isOpenPurchase);
    return [...saved.filter(({ purchase }) => !this.unsaved.has(purchase.key)), ...this.unsaved.values()].sort(
      (a, b) => b.sinceMs - a.sinceMs,
    );
  }

  find(key: string): OpenPurchase | undefined {
    return this.all().find(({ purchase }) => purchase.key === key);
  }

  keep(open: OpenPurchase): void {
    const expired = this.all().filter((other) => !maySendAgain(other));
    for (const { purchase } of expired.slice(expiredMax)) this.settle(purchase);
    const { key } = open.purchase;
    if (this.storage.write(this.prefix + key, open)) this.unsaved.delete(key);
    else this.unsaved.set(key, open);
  }

  /** Forgets a purchase whose outcome is definite. */
  settle({ key }: Purchase): void {
    this.unsaved.delete(key);
    this.storage.remove(this.prefix + key);
  }
}

function isOpenPurchase(value: unknown): value is OpenPurchase {
  const candidate = value as Partial<OpenPurchase> | null | undefined;
  return isPurchase(candidate?.purchase) && Number.isFinite(candidate.sinceMs);
}

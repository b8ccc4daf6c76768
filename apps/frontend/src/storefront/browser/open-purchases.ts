import { JsonStorage } from './json-storage.js';
import { isPurchase, type Purchase } from './purchase.js';

/** The store remembers an idempotency key at least this long. A later retry could place the order a second time. */
const keyLifetimeMs = 24 * 60 * 60 * 1000;
/** The item in which release 0.10.0 stored the purchases of one tab. */
const tabItem = 'open-purchases';

interface OpenPurchase {
  readonly purchase: Purchase;
  /** The browser's clock at the first attempt that may have placed the order. */
  readonly sinceMs: number;
  /** Whether a second page has sent the order, so that no page knows the outcome of every attempt. */
  readonly isShared: boolean;
}

/**
 * Stores the purchases that may have been placed, for all tabs. Closing a tab must not lose the idempotency key, because
 * only a retry with that key can determine whether the order was placed. Each purchase is a separate item, so that two
 * tabs never overwrite each other's.
 */
export class OpenPurchases {
  private readonly unsaved: Map<string, OpenPurchase> = new Map();
  /** The idempotency keys of the purchases that this page has stored first. */
  private readonly own: Set<string> = new Set();
  private readonly prefix: string;

  /** @param path the page's path, because a proxy may serve several stores from one origin */
  constructor(
    tabStorage: JsonStorage,
    private readonly storage: JsonStorage = new JsonStorage(() => localStorage),
    path: string = location.pathname,
  ) {
    this.prefix = `open-purchase ${path} `;
    const earlier = tabStorage.read(tabItem);
    for (const purchase of Array.isArray(earlier) ? earlier.filter(isPurchase) : []) this.keep(purchase);
    if (this.areSaved) tabStorage.remove(tabItem);
  }

  /** Whether every open purchase would survive a reload. */
  get areSaved(): boolean {
    return this.unsaved.size === 0;
  }

  /** Returns the purchases whose keys the store still remembers, oldest first. */
  all(): Purchase[] {
    return this.entries().map(({ purchase }) => purchase);
  }

  keep(purchase: Purchase): void {
    const { key } = purchase;
    const known = this.entries().find((entry) => entry.purchase.key === key);
    if (known === undefined) this.own.add(key);
    const entry = {
      purchase,
      sinceMs: known?.sinceMs ?? Date.now(),
      isShared: known?.isShared === true || !this.own.has(key),
    };
    if (this.storage.write(this.prefix + key, entry)) this.unsaved.delete(key);
    else this.unsaved.set(key, entry);
  }

  /**
   * Forgets a purchase of a toy, or without a `key` all of them. With `unlessShared`, the caller knows only that its own
   * attempts placed nothing.
   */
  settle(name: string, { key, unlessShared }: { readonly key?: string; readonly unlessShared?: boolean } = {}): void {
    for (const { purchase, isShared } of this.entries()) {
      const isMeant = purchase.name === name && (key === undefined || purchase.key === key);
      if (isMeant && !(isShared && unlessShared === true)) this.remove(purchase);
    }
  }

  private remove({ key }: Purchase): void {
    this.unsaved.delete(key);
    this.storage.remove(this.prefix + key);
  }

  private entries(): OpenPurchase[] {
    const items = this.storage.keys().filter((item) => item.startsWith(this.prefix));
    const entries = [...items.map((item) => this.storage.read(item)).filter(isOpenPurchase), ...this.unsaved.values()];
    const oldestMs = Date.now() - keyLifetimeMs;
    for (const { purchase, sinceMs } of entries) if (sinceMs <= oldestMs) this.remove(purchase);
    return entries.filter(({ sinceMs }) => sinceMs > oldestMs).sort((a, b) => a.sinceMs - b.sinceMs);
  }
}

function isOpenPurchase(value: unknown): value is OpenPurchase {
  const candidate = value as Partial<OpenPurchase> | null | undefined;
  return isPurchase(candidate?.purchase) && Number.isFinite(candidate.sinceMs);
}

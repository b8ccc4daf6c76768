import { type SaleResult, withoutCost } from '@toystore/contracts';
import { isPlaceholder, refusedPriceIn } from '../../price-refusal/price-refusal.js';
import { noFieldLeft, type WithEveryField } from '../../upgrade/snapshot-fields.js';
import type { OpenSale } from './stock-command.js';

/** The snapshot form of `SalesSessions`. `till` numbers the order leader's current session with the catalog. */
export interface SessionContents {
  readonly till: number;
  readonly recordedThrough: number;
  /**
   * The sales that may not be in the order log yet. Their costs are omitted, because the snapshot format stores them
   * separately, in `openCosts`.
   */
  readonly open: readonly OpenSale[];
}

/** The cost in cents of each sale that may not be in the order log yet, or null for a sale without a cost. */
export type OpenCosts = readonly (number | null)[];

/**
 * Tracks the stock that the catalog has sold to orders that are not yet in the order log. Each leader of the order
 * service opens a numbered session to request such sales.
 *
 * Sales are numbered consecutively across all sessions. Each sale is stored in full until the order log contains it. If
 * the leader crashes before it records a sale, the next leader recovers the sale from here.
 */
export class SalesSessions {
  private session = 0;
  /** The order log contains every sale up to this number. */
  private recordedThrough = 0;
  /** The sales that the order log may still lack (those after `recordedThrough`), by ascending sale number. */
  private sales: OpenSale[] = [];

  get wasOpened(): boolean {
    return this.session > 0;
  }

  get openCount(): number {
    return this.sales.length;
  }

  /** Starts an order leader's session, fences off earlier ones, and returns the sales the order log may lack. */
  open(session: number): { readonly till: number; readonly first: number; readonly open: readonly OpenSale[] } {
    this.session = session;
    return { till: session, first: this.recordedThrough + 1, open: [...this.sales] };
  }

  /**
   * Whether a batch of sales is accepted: it must come from the order leader's current session (`till`), and its sale
   * numbers must continue or repeat those stored here. A batch that starts with a sale that the order log already
   * contains is a delayed duplicate, and no caller is waiting for its response.
   */
  takes({ till, first }: { readonly till: number; readonly first: number }): boolean {
    const next = this.recordedThrough + this.sales.length + 1;
    return till === this.session && first > this.recordedThrough && first <= next;
  }

  /** Returns a sale's stored result, for an order leader that resends it, or undefined if it is not stored. */
  resultOf(number: number): SaleResult | undefined {
    const sale = this.sales[number - this.recordedThrough - 1];
    return sale === undefined ? undefined : resultOf(sale);
  }

  /** Stores the next sale, and returns its result. */
  record(sale: OpenSale): SaleResult {
    this.sales.push(sale);
    return resultOf(sale);
  }

  forgetThrough(number: number): void {
    const count = Math.min(number - this.recordedThrough, this.sales.length);
    if (count <= 0) return;
    this.sales.splice(0, count);
    this.recordedThrough += count;
  }

  contents(): SessionContents | undefined {
    if (!this.wasOpened) return undefined;
    const contents = { till: this.session, recordedThrough: this.recordedThrough, open: this.sales.map(withoutCost) };
    return contents satisfies WithEveryField<SessionContents, typeof contents>;
  }

  /** Returns the costs of the sales that the order log may still lack. `contents` omits these costs. */
  openCosts(): OpenCosts {
    return this.sales.map(({ costCents }) => costCents ?? null);
  }

  restore(
    { till, recordedThrough, open, ...unread }: SessionContents = { till: 0, recordedThrough: 0, open: [] },
    costs: OpenCosts = [],
  ): void {
    noFieldLeft(unread);
    this.session = till;
    this.recordedThrough = recordedThrough;
    this.sales = open.map((sale, offset) => {
      const costCents = costs[offset] ?? undefined;
      return costCents === undefined ? sale : { ...sale, costCents };
    });
  }
}

function resultOf(sale: OpenSale): SaleResult {
  const { outcome, costCents } = sale;
  if (isPlaceholder(sale)) return { outcome, refusedPriceCents: refusedPriceIn(sale) };
  return costCents === undefined ? { outcome } : { outcome, costCents };
}

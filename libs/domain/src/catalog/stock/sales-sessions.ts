import { type SaleResult, withoutCost } from '@toystore/contracts';
import type { OpenSale, RecordedOutcome } from './stock-command.js';

/** The session as a snapshot keeps it. Logs and messages call its number `till`. */
export interface SessionContents {
  readonly till: number;
  readonly recordedThrough: number;
  /** Without costs: earlier releases restore these sales verbatim and send them to leaders that reject unknown fields. */
  readonly open: readonly OpenSale[];
}

/** The cost of each open sale in cents, or null for a sale without one. */
export type OpenCosts = readonly (number | null)[];

/**
 * The sessions in which the leader of the order group sells to orders that its log does not have yet. Sales are numbered
 * without gaps over all sessions. Each is kept whole until the order log has it: should the leader die in between, the next
 * one finds here what is missing there.
 */
export class SalesSessions {
  private session = 0;
  /** The order log has every sale up to this number. */
  private recordedThrough = 0;
  /** The sales after that, in the order of their numbers. */
  private sales: OpenSale[] = [];

  get wasOpened(): boolean {
    return this.session > 0;
  }

  get openCount(): number {
    return this.sales.length;
  }

  /** From now on only sales of this session are taken: whatever was sent to an earlier one comes too late. */
  open(session: number): { readonly till: number; readonly first: number; readonly open: readonly OpenSale[] } {
    this.session = session;
    return { till: session, first: this.recordedThrough + 1, open: [...this.sales] };
  }

  /**
   * Whether a batch is of this session and follows what was sold, or repeats it. Nobody waits for the answer to one whose
   * sales the order log has: it is a late copy.
   */
  takes({ till, first }: { readonly till: number; readonly first: number }): boolean {
    const next = this.recordedThrough + this.sales.length + 1;
    return till === this.session && first > this.recordedThrough && first <= next;
  }

  /** Undefined: not sold yet. */
  outcomeOf(number: number): RecordedOutcome | undefined {
    return this.sales[number - this.recordedThrough - 1]?.outcome;
  }

  /** The result that a repeated batch receives for this sale. Undefined: not sold yet. */
  resultOf(number: number): SaleResult | undefined {
    const outcome = this.outcomeOf(number);
    if (outcome === undefined) return undefined;
    const costCents = this.sales[number - this.recordedThrough - 1]?.costCents;
    return costCents === undefined ? { outcome } : { outcome, costCents };
  }

  /** The next sale. */
  record(sale: OpenSale): void {
    this.sales.push(sale);
  }

  forgetThrough(number: number): void {
    const count = Math.min(number - this.recordedThrough, this.sales.length);
    if (count <= 0) return;
    this.sales.splice(0, count);
    this.recordedThrough += count;
  }

  contents(): SessionContents | undefined {
    if (!this.wasOpened) return undefined;
    return { till: this.session, recordedThrough: this.recordedThrough, open: this.sales.map(withoutCost) };
  }

  /** What `contents` leaves out. */
  openCosts(): OpenCosts {
    return this.sales.map(({ costCents }) => costCents ?? null);
  }

  restore(
    { till, recordedThrough, open }: SessionContents = { till: 0, recordedThrough: 0, open: [] },
    costs: OpenCosts = [],
  ): void {
    this.session = till;
    this.recordedThrough = recordedThrough;
    this.sales = open.map((sale, offset) => {
      const costCents = costs[offset] ?? undefined;
      return costCents === undefined ? sale : { ...sale, costCents };
    });
  }
}

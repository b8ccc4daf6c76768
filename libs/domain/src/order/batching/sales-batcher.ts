import {
  isDefiniteFailure,
  keyedOrderOf,
  logVersionMin,
  maxPricesOf,
  salesPerBatchMax,
  type SessionView,
  UnexpectedAnswerError,
  unreachable,
} from '@toystore/contracts';
import { isPlaceholder, standsFor } from '../../price-refusal/price-refusal.js';
import { BatchSpans } from '../../tracing/batch-spans.js';
import type { SalesCommand } from '../ledger/order-command.js';
import type { CatalogCall, LeaderTerm } from './leader-term.js';
import { Condition } from './condition.js';
import { type LimitedOrder, type PendingOrder, PendingOrders } from './pending-orders.js';
import { SalesHold } from './sales-hold.js';

/**
 * No new batch is sent while this many sales are waiting to be written to the order log. The catalog stores those sales
 * too, and must return them all to the next leader in a single response.
 */
const unrecordedMax = 4 * salesPerBatchMax;

/** How often `SalesBatcher.hold`, which pauses sales, checks whether all sales are in the order log, in ms. */
const holdPollMs = 2;

/** These statuses concern the content of a batch, so the catalog would refuse every retry too. */
const refusalStatuses: ReadonlySet<number> = new Set([400, 413, 422]);
const refusalLogEveryMs = 60_000;

/**
 * Places orders during one term, with one consensus round of the order log per order. It first sells the stock at the
 * catalog, and then writes the key, the order and the outcome to the log in one entry. The work has three parts:
 *
 * - The session (`requestSession`, `begin`). The catalog sells only within the latest session, which messages call a
 *   `till`. Whenever the leader cannot learn the outcome of a batch by sending it again, it opens a new session.
 * - Selling (`sellBatch`, `requestSales`). The loop in `run` sends the waiting orders, one batch at a time.
 * - Recording (`record`). A second loop writes the catalog's results to the log while the next batch is being sold.
 *
 * If the leader crashes between selling and recording, the next leader recovers the unrecorded sales from the catalog
 * when it opens its session:
 *
 * 1. Its applied state contains every sale that an earlier leader recorded (`@OnElected`).
 * 2. Opening the session closes all earlier sessions, so they can make no further sales.
 * 3. The catalog returns every sale that is not known to be recorded. These sales become pending before the first new
 *    order is accepted.
 */
export class SalesBatcher {
  /** Why the catalog's data does not fit the order log, if the last handshake has found that. */
  mismatch: string | undefined;
  private readonly pending = new PendingOrders();
  private readonly spans = new BatchSpans(this.pending);
  /** Wakes `run` when it may have a batch to send, or when the term is over. */
  private readonly work = new Condition();
  /** Wakes the callers of `untilOpen` when this leader can start selling, or when it is clear that it cannot soon. */
  private readonly opening = new Condition();
  private readonly salesHold = new SalesHold(() => this.work.notify());
  /** The number of the open session. Setting it to undefined makes `run` open a new one. */
  private session: number | undefined;
  /** The version of the catalog's data after the last sale. */
  private version: string | undefined;
  private isRecording = false;
  private refusalLoggedAt = -Infinity;

  constructor(
    private readonly term: LeaderTerm,
    /**
     * Called with the keys of orders that the catalog has not sold, and that this leader will not send soon or at all.
     * Those orders had no effect.
     */
    private readonly onGivenUp: (keys: readonly string[]) => void,
  ) {
    term.signal.addEventListener('abort', () => this.end(), { once: true });
  }

  /** Opens a session with the catalog, and sends it batches of orders until this leader's term is over. */
  async run(): Promise<void> {
    while (!this.term.isOver) {
      if (this.session === undefined) await this.call((call) => this.requestSession(call));
      else if (this.shouldSendBatch) await this.sellBatch(this.session);
      else await this.work.wait();
    }
  }

  /**
   * Whether this leader has completed its handshake with the catalog (`openSession`), which returns the sales that
   * earlier leaders did not log. Until then, new orders wait in `untilOpen`.
   */
  get isOpen(): boolean {
    return this.session !== undefined;
  }

  /**
   * The number of accepted orders that are not in the order log yet. It is one higher until the catalog has reported
   * the sales that earlier leaders did not log, so that it is never 0 while such sales may exist.
   */
  get unrecordedCount(): number {
    return this.pending.count + (this.isOpen ? 0 : 1);
  }

  /**
   * Suspends sales for up to `forMs`, during which new orders wait. Resolves to true once every sale is in the log, or
   * to false if sales resume first. After true, the order log and the stock are consistent with each other until sales
   * resume. The holds of different holders are independent.
   */
  async hold(forMs: number, holder = ''): Promise<boolean> {
    this.salesHold.begin(holder, forMs);
    while (this.salesHold.isHeldBy(holder) && (!this.isOpen || this.pending.isSelling))
      await new Promise((resolve) => setTimeout(resolve, holdPollMs));
    return this.salesHold.isHeldBy(holder);
  }

  /** Ends a hold. Returns true if it was still in effect, so that nothing was sold since `hold` resolved. */
  release(holder = ''): boolean {
    return this.salesHold.end(holder);
  }

  /**
   * Resolves when this leader's session with the catalog opens or fails to open, at the deadline, or when the term is
   * over. The deadline is a `performance.now()` timestamp in ms.
   */
  untilOpen(deadline: number): Promise<void> {
    return this.opening.wait(deadline);
  }

  isPending(key: string): boolean {
    return this.pending.find(key) !== undefined;
  }

  /**
   * Accepts an order, or joins the pending order with the same key, whose highest cost then applies. Returns undefined
   * if that pending order has different content.
   */
  take(order: LimitedOrder): PendingOrder | undefined {
    const taken = this.pending.find(order.key) ?? this.pending.add(order);
    const isSame = isPlaceholder(taken) ? standsFor(taken, order.fingerprint) : taken.fingerprint === order.fingerprint;
    if (!isSame) return undefined;
    taken.requests += 1;
    this.spans.remember(taken);
    this.work.notify();
    return taken;
  }

  /**
   * Called when a request stops waiting for its order. Removes the order and returns true if it was certainly not sold.
   * An order that another request still awaits is removed only if the term is over or the catalog is unreachable.
   */
  withdraw(order: PendingOrder): boolean {
    order.requests -= 1;
    if (order.stage === 'refused') return true;
    if (order.stage !== 'waiting' || (order.requests > 0 && !this.hasGivenUp)) return false;
    this.pending.remove(order);
    return true;
  }

  /** Forgets a pending order, because its outcome has been applied to the ledger. */
  settle(key: string): void {
    this.pending.settle(key);
  }

  /** Whether the unsent orders are abandoned, because the term is over or the catalog is unreachable. */
  private get hasGivenUp(): boolean {
    return this.term.isOver || !this.term.ports.reachability.isReachable;
  }

  private end(): void {
    this.opening.notify();
    this.salesHold.endAll();
    this.work.notify();
    this.onGivenUp(this.pending.waitingKeys);
  }

  /**
   * Whether to send the waiting orders to the catalog now. A batch's overhead is ten times the cost of one order, so a
   * small batch waits while many earlier sales are being written to the log. It waits at most until they are committed,
   * which is when their shoppers send more orders.
   */
  private get shouldSendBatch(): boolean {
    const { unsoldCount, soldCount } = this.pending;
    if (this.salesHold.isOn && !this.pending.isSending) return false;
    return unsoldCount > 0 && unsoldCount >= soldCount / 2 && soldCount < unrecordedMax;
  }

  private async requestSession(call: CatalogCall): Promise<boolean> {
    const reply = await this.term.ports.catalog.openSession(this.term.number, call);
    switch (reply.kind) {
      case 'till':
        this.version = reply.version;
        await this.begin(reply.till);
        return true;
      case 'stale_term':
      case 'unavailable':
        return this.term.failAttempt(reply);
      default:
        return unreachable(reply);
    }
  }

  /** Starts selling in a new session, after adopting its `open` sales: those that the order log may lack. */
  private async begin({ till, first, open }: SessionView): Promise<void> {
    const { ledger } = this.term.ports;
    // The log's first `sales` entry is empty, and records the first sale number.
    if (ledger.salesThrough === undefined)
      await this.term.commit({ kind: 'sales', first, sales: [] }, 'The first sales', { needs: logVersionMin });
    if (this.term.isOver) return;
    // Such a catalog would reuse sale numbers, so it would deduct stock for sales that the order log then ignores.
    const lacking = (ledger.salesThrough ?? 0) - (first + open.length - 1);
    this.mismatch =
      lacking > 0
        ? `the catalog lacks the last ${lacking} of the recorded sales, so it has lost data or is from an older backup: restore the whole store from one export`
        : undefined;
    if (this.mismatch !== undefined) throw new Error(this.mismatch);
    this.pending.takeOver({ first, items: open }, ledger.salesThrough ?? 0);
    this.onGivenUp(this.pending.removeRefused());
    this.session = till;
    this.opening.notify();
    void this.record();
  }

  private sellBatch(session: number): Promise<void> {
    const { options } = this.term.ports;
    const { first, items } = this.pending.batch(Math.min(options.batchMax, salesPerBatchMax));
    return this.call((call) =>
      this.spans.around('sell', items, () => this.requestSales({ till: session, first }, items, call)),
    );
  }

  /** Asks the catalog to sell a batch of orders. Retries reuse the sales' sequence numbers until it responds. */
  private async requestSales(
    { till, first }: { readonly till: number; readonly first: number },
    items: readonly PendingOrder[],
    call: CatalogCall,
  ): Promise<boolean> {
    const { catalog, ledger } = this.term.ports;
    const orders = items.map(keyedOrderOf);
    const recordedThrough = ledger.salesThrough ?? 0;
    const reply = await catalog
      .sell(
        { term: this.term.number, till, first, recordedThrough, orders },
        { ...call, maxPrices: maxPricesOf(items) },
      )
      .catch((error: unknown) => {
        if (error instanceof UnexpectedAnswerError && refusalStatuses.has(error.status))
          return { kind: 'refused', error } as const;
        // An error response does not prove that nothing was sold, because another catalog of the group may have
        // received the batch first.
        if (isDefiniteFailure(error) && !(error instanceof UnexpectedAnswerError)) this.pending.notDelivered();
        throw error;
      });
    switch (reply.kind) {
      case 'results':
        this.version = reply.version;
        this.pending.responded(reply.results);
        void this.record();
        return true;
      case 'refused':
        this.onRefusal(reply.error);
        return true;
      case 'till_closed':
        this.session = undefined;
        return true;
      case 'stale_term':
      case 'unavailable':
        return this.term.failAttempt(reply);
      default:
        return unreachable(reply);
    }
  }

  /**
   * A refusal does not prove that the batch is unsold. Only a new session shows that, and prevents a late sale:
   *
   * 1. The catalog sells orders A and B as sales 7 and 8, and its response is lost.
   * 2. It refuses the retry, for example after a restart with stricter validation.
   * 3. Rejecting A would tell its shopper that nothing was placed, although the stock is gone. Sending B alone as sale 7
   *    would return A's outcome, because the catalog recognizes a repeat by its number.
   *
   * No pause follows, because good orders wait behind the refused ones. An order is refused at most twice, so the number
   * of calls stays proportional to the number of orders.
   */
  private onRefusal({ status, message }: UnexpectedAnswerError): void {
    if (performance.now() - this.refusalLoggedAt >= refusalLogEveryMs) {
      this.refusalLoggedAt = performance.now();
      this.term.ports.logger.error(
        `The catalog refuses a batch of orders. They are sent one at a time, and each that is refused alone fails: ${message}`,
      );
    }
    this.pending.refused(status);
    this.session = undefined;
  }

  /** Makes one call to the catalog, and waits for the retry delay if it fails. */
  private async call(send: (call: CatalogCall) => Promise<boolean>): Promise<void> {
    const { options, reachability } = this.term.ports;
    if (await this.term.tryCall(send, options.timeoutMs)) return;
    if (!reachability.isReachable) this.giveUp();
    await this.term.pause();
  }

  /**
   * Rejects the unsent orders when the catalog is unreachable (new orders are already being rejected). The batcher then
   * retries its handshake with the catalog (`openSession`), whose response reveals the outcomes of the orders that were
   * already sent.
   */
  private giveUp(): void {
    this.session = undefined;
    this.opening.notify();
    this.onGivenUp(this.pending.waitingKeys);
  }

  /**
   * Records the sales in the log, concurrently with the next call to the catalog. It commits one entry at a time,
   * because the log must receive sales in the order of their numbers.
   */
  private async record(): Promise<void> {
    if (this.isRecording) return;
    this.isRecording = true;
    while (this.pending.soldCount > 0 && !this.term.isOver) {
      const { first, items } = this.pending.unrecorded(this.term.ports.options.batchMax);
      // A new entry has every field. Only stored entries may lack the optional ones.
      const command: SalesCommand & Record<keyof SalesCommand, unknown> = {
        kind: 'sales',
        first,
        sales: items,
        version: this.version,
        recordedAt: Date.now(),
      };
      await this.spans.around('record', items, () => this.term.commit(command, `${items.length} sales`));
      this.pending.recordedThrough(this.term.ports.ledger.salesThrough ?? 0);
      this.work.notify();
    }
    this.isRecording = false;
  }
}

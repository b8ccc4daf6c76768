import {
  isDefiniteFailure,
  type KeyedOrder,
  keyedOrderOf,
  logVersionMin,
  salesPerBatchMax,
  type SessionView,
  UnexpectedAnswerError,
  unreachable,
  withoutCost,
} from '@toystore/contracts';
import { BatchSpans } from '../../tracing/batch-spans.js';
import { describeTooOld, type LogVersion } from '../../upgrade/log-version.js';
import { pause } from './pause.js';
import type { CatalogCall, LeaderTerm } from './leader-term.js';
import { Condition } from './condition.js';
import { CostGate } from './cost-gate.js';
import { type PendingOrder, PendingOrders } from './pending-orders.js';
import { SalesHold } from './sales-hold.js';

/** Most sales that wait to be recorded; the catalog keeps as many, and gives them to the next leader in one answer. */
const unrecordedMax = 4 * salesPerBatchMax;

/** How often a process that is too old is asked whether it still is, ms. */
const askAgainMs = 1_000;

/** How often a hold looks whether everything is recorded, ms. */
const holdPollMs = 2;

/** What a batcher needs beyond the term. */
export interface SalesBatcherPorts {
  readonly logVersion: LogVersion;
  /** The catalog was not asked for these keys, and will not be soon or by this leader: nothing came of them. */
  readonly onGivenUp: (keys: readonly string[]) => void;
}

/**
 * Places orders in one consensus round each, for one term: sells first, and writes key, order and outcome into
 * the log as one entry. What is sold and not recorded when the leader dies is found at the catalog, by the next leader, when
 * it opens its session:
 *
 * 1. The applied state has every sale that an earlier leader recorded (`@OnElected`).
 * 2. The session that opens closes all earlier ones, so no sale of theirs can follow.
 * 3. The catalog names every sale that is not known to be recorded. They are pending before the first new order is taken.
 */
export class SalesBatcher {
  private readonly pending = new PendingOrders();
  private readonly spans = new BatchSpans(this.pending);
  private readonly work = new Condition();
  /** The session is open, or will not be soon. */
  private readonly opening = new Condition();
  private readonly salesHold = new SalesHold(() => this.work.notify());
  private readonly costs: CostGate;
  private session: number | undefined;
  /** The catalog's version after the last sale. */
  private version: string | undefined;
  private isRecording = false;
  private refusal: string | undefined;

  constructor(
    private readonly term: LeaderTerm,
    private readonly ports: SalesBatcherPorts,
  ) {
    this.costs = new CostGate(term.ports.ledger, ports.logVersion);
    term.signal.addEventListener('abort', () => this.end(), { once: true });
  }

  /** Works until the term is over. */
  async run(): Promise<void> {
    while (!this.term.isOver) {
      if (this.session === undefined) await this.openSession();
      else if (this.isWorthACall) await this.sellBatch(this.session);
      else await this.work.wait();
    }
  }

  /** Until a session is open nobody knows what earlier leaders have sold, so new orders wait (`untilOpen`). */
  get isOpen(): boolean {
    return this.session !== undefined;
  }

  /** Names a process that knows no sessions, and so keeps this one from opening. */
  get tooOld(): string | undefined {
    return this.refusal;
  }

  /** Orders that the log does not have yet; what an earlier leader may have left counts as one. */
  get unrecordedCount(): number {
    return this.pending.count + (this.isOpen ? 0 : 1);
  }

  /**
   * Sells nothing for a while; new orders wait. Resolves to whether the log has everything that was sold: then order log and
   * stock are of one moment, until `release`.
   */
  async hold(forMs: number): Promise<boolean> {
    this.salesHold.begin(forMs);
    while (this.salesHold.isOn && (!this.isOpen || this.pending.isSelling))
      await new Promise((resolve) => setTimeout(resolve, holdPollMs));
    return this.salesHold.isOn;
  }

  /** Sells again. Whether nothing was sold since `hold`. */
  release(): boolean {
    return this.salesHold.end();
  }

  /** Resolves when the session is open, at the deadline, or when the term is over. On the scale of `performance.now()`, ms. */
  untilOpen(deadline: number): Promise<void> {
    return this.opening.wait(deadline);
  }

  isPending(key: string): boolean {
    return this.pending.find(key) !== undefined;
  }

  /** Takes an order, or joins the one that is pending under its key; undefined when that is another one. */
  take(order: KeyedOrder): PendingOrder | undefined {
    const taken = this.pending.find(order.key) ?? this.pending.add(order);
    if (taken.fingerprint !== order.fingerprint) return undefined;
    taken.requests += 1;
    this.spans.remember(taken);
    this.work.notify();
    return taken;
  }

  /** A request gives up. Whether that is the end of its order: nobody else waits for it, and it was certainly not sold. */
  withdraw(order: PendingOrder): boolean {
    order.requests -= 1;
    if (order.stage !== 'waiting' || (order.requests > 0 && !this.hasGivenUp)) return false;
    this.pending.remove(order);
    return true;
  }

  settle(key: string): void {
    this.pending.settle(key);
  }

  /** Nobody waits for an order that the catalog was not asked for. */
  private get hasGivenUp(): boolean {
    return this.term.isOver || !this.term.ports.reachability.isReachable;
  }

  private end(): void {
    this.opening.notify();
    this.salesHold.end();
    this.work.notify();
    this.ports.onGivenUp(this.pending.waitingKeys);
  }

  /**
   * A batch costs the store ten times what one more order in it does. So a few orders wait for more while many are being
   * recorded: at the latest until these are, when their shoppers come back with the next ones.
   */
  private get isWorthACall(): boolean {
    const { unsoldCount, soldCount } = this.pending;
    if (this.salesHold.isOn && !this.pending.isAsking) return false;
    return unsoldCount > 0 && unsoldCount >= soldCount / 2 && soldCount < unrecordedMax;
  }

  private async openSession(): Promise<void> {
    const tooOld = await this.ports.logVersion.findTooOld();
    if (this.term.isOver) return;
    await (tooOld === undefined ? this.call((call) => this.askForSession(call)) : this.refuseOrders(tooOld));
  }

  private async askForSession(call: CatalogCall): Promise<boolean> {
    const reply = await this.term.ports.catalog.openSession(this.term.number, call);
    switch (reply.kind) {
      case 'till':
        this.version = reply.version;
        await this.begin(reply.till);
        return true;
      case 'no_tills': {
        const tooOld = describeTooOld('a catalog');
        if (tooOld !== this.refusal) this.term.ports.logger.error(`An upgrade cannot go on: ${tooOld}.`);
        await this.refuseOrders(tooOld);
        return true;
      }
      case 'stale_term':
      case 'unavailable':
        return this.term.refused(reply);
      default:
        return unreachable(reply);
    }
  }

  private async begin({ till, first, open }: SessionView): Promise<void> {
    const { ledger } = this.term.ports;
    this.refusal = undefined;
    // The first entry of sales says where their numbers begin. A member that is too old for sales stops at it.
    if (ledger.salesThrough === undefined)
      await this.term.commit({ kind: 'sales', first, sales: [] }, 'The first sales', { needs: logVersionMin });
    if (this.term.isOver) return;
    this.pending.takeOver({ first, items: open }, ledger.salesThrough ?? 0);
    this.session = till;
    this.opening.notify();
    void this.record();
  }

  private sellBatch(session: number): Promise<void> {
    const { options } = this.term.ports;
    const { first, items } = this.pending.batch(Math.min(options.batchMax, salesPerBatchMax));
    return this.call((call) =>
      this.spans.around('sell', items, () => this.askForSales({ till: session, first }, items, call)),
    );
  }

  /** Asks for the same numbers until it has an answer. */
  private async askForSales(
    { till, first }: { readonly till: number; readonly first: number },
    items: readonly PendingOrder[],
    call: CatalogCall,
  ): Promise<boolean> {
    const { catalog, ledger } = this.term.ports;
    const orders = items.map(keyedOrderOf);
    const recordedThrough = ledger.salesThrough ?? 0;
    const reply = await catalog
      .sell({ term: this.term.number, till, first, recordedThrough, orders }, call)
      .catch((error: unknown) => {
        // A refusal proves nothing: of several catalogs another one may have got the batch first.
        if (isDefiniteFailure(error) && !(error instanceof UnexpectedAnswerError)) this.pending.notDelivered();
        throw error;
      });
    switch (reply.kind) {
      case 'results':
        this.version = reply.version;
        this.pending.answered(reply.results);
        void this.record();
        return true;
      case 'till_closed':
        this.session = undefined;
        return true;
      case 'stale_term':
      case 'unavailable':
        return this.term.refused(reply);
      default:
        return unreachable(reply);
    }
  }

  /** One call to the catalog; after a failure, a pause. */
  private async call(ask: (call: CatalogCall) => Promise<boolean>): Promise<void> {
    const { options, reachability } = this.term.ports;
    if (await this.term.call(ask, options.timeoutMs)) return;
    if (!reachability.isReachable) this.giveUp();
    await this.term.pause();
  }

  /**
   * The catalog is not there, and new orders are refused: those that it was not asked for are refused as well. From now on
   * it is asked for a new session, which also tells, as soon as it is back, what became of the others.
   */
  private giveUp(): void {
    this.session = undefined;
    this.opening.notify();
    this.ports.onGivenUp(this.pending.waitingKeys);
  }

  private refuseOrders(why: string): Promise<void> {
    this.refusal = why;
    this.opening.notify();
    return pause(askAgainMs, this.term.signal);
  }

  /** Runs beside the next call to the catalog. One entry at a time: the log takes sales in the order of their numbers. */
  private async record(): Promise<void> {
    if (this.isRecording) return;
    this.isRecording = true;
    while (this.pending.soldCount > 0 && !this.term.isOver) {
      const { first, items } = this.pending.unrecorded(this.term.ports.options.batchMax);
      const hasCosts = this.costs.isOpen || (await this.costs.tryToOpen());
      const sales = hasCosts ? items : items.map(withoutCost);
      await this.spans.around('record', items, () =>
        this.term.commit({ kind: 'sales', first, sales, version: this.version }, `${items.length} sales`),
      );
      this.pending.recordedThrough(this.term.ports.ledger.salesThrough ?? 0);
      this.work.notify();
    }
    this.isRecording = false;
  }
}

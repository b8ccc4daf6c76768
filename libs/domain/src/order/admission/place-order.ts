import {
  computedOf,
  keyedOrderOf,
  type OrderContent,
  type OrderRequest,
  otherSpellingOf,
  type PlaceOrderResult,
  unreachable,
  versionNeededBy,
} from '@toystore/contracts';
import type { CatalogReachability } from '../batching/catalog-reachability.js';
import { fingerprintOf } from '../ledger/hashed-facts.js';
import type { KeyLookup, Verdict } from '../ledger/order-command.js';
import type { OrderStateMachine } from '../ledger/order-state-machine.js';
import type { Leadership } from '../batching/leadership.js';
import type { LimitedOrder } from '../batching/pending-orders.js';
import type { SalesBatcher } from '../batching/sales-batcher.js';
import type { SettlementWaiters } from '../replies/settlement-waiters.js';
import { type AdmissionOptions, admissionOptionsDefault } from './admission-options.js';
import type { FieldGate } from './field-gate.js';
import { KeyBudget } from './key-budget.js';
import {
  fieldNotKnown,
  keyReused,
  keyMemoryFull,
  notSold,
  outcomeUnknown,
  overloaded,
  priceTooHigh,
  unavailable,
} from './rejections.js';

/** An order request, with the deadline after which the caller no longer waits for the response. */
export interface OrderWithDeadline extends OrderRequest {
  /** The deadline as a `performance.now()` timestamp, in ms. */
  readonly deadline: number;
}

export interface PlaceOrderPorts {
  readonly machine: OrderStateMachine;
  readonly leadership: Leadership;
  readonly waiters: SettlementWaiters;
  readonly reachability: CatalogReachability;
  readonly fields: FieldGate;
}

/**
 * Places an order exactly once, however often it is requested under the same idempotency key. It looks up the key,
 * passes a new order to the batcher, and waits until the order's outcome is in the log.
 */
export class PlaceOrder {
  private readonly keyBudget: KeyBudget;
  private inFlight = 0;

  constructor(
    private readonly ports: PlaceOrderPorts,
    private readonly options: AdmissionOptions,
  ) {
    const { keyBytesMax = admissionOptionsDefault.keyBytesMax } = options;
    this.keyBudget = new KeyBudget(ports.machine.ledger, keyBytesMax);
  }

  async place(request: OrderWithDeadline): Promise<PlaceOrderResult> {
    const { leadership } = this.ports;
    if (!leadership.isServing) return leadership.notLeader();
    if (this.inFlight >= this.options.requestsMax) {
      return overloaded(`${this.inFlight} orders are in flight, which is the limit`);
    }
    this.inFlight += 1;
    try {
      const { maxCostCents, deadline } = request;
      const order = keyedOrderOf({ fingerprint: fingerprintOf(request), ...request });
      return await this.placeOrReplay(maxCostCents === undefined ? order : { maxCostCents, ...order }, deadline);
    } finally {
      this.inFlight -= 1;
    }
  }

  private async placeOrReplay(request: LimitedOrder, deadline: number): Promise<PlaceOrderResult> {
    const { order, known } = this.lookUp(request);
    switch (known.kind) {
      case 'finished':
        return this.resultOf(known.settlement, order, { replayed: true });
      case 'conflict':
        return keyReused;
      case 'open':
        return this.awaitIntent(order, deadline);
      case 'unknown':
        return this.placeNew(order, deadline);
      default:
        return unreachable(known);
    }
  }

  /**
   * Looks up the order's idempotency key with and without quotes. `k` and `"k"` are the same key, which is stored in
   * the spelling that arrived first.
   *
   * The ledger itself compares keys exactly, because old logs may contain both spellings as two orders, and every
   * release must apply those logs identically. A key that is known in the requested spelling therefore takes
   * precedence.
   */
  private lookUp(request: LimitedOrder): { readonly order: LimitedOrder; readonly known: KeyLookup } {
    const { machine, leadership } = this.ports;
    for (const key of [request.key, otherSpellingOf(request.key)]) {
      if (key === undefined) continue;
      const known = machine.ledger.lookup(key, request.fingerprint);
      if (known.kind !== 'unknown' || leadership.sales?.isPending(key) === true)
        return { order: { ...request, key }, known };
    }
    return { order: request, known: { kind: 'unknown' } };
  }

  /**
   * Places an order whose key is not in the log. It first waits for the leader's session with the catalog, and for a log
   * version that supports the order's optional fields.
   */
  private async placeNew(order: LimitedOrder, deadline: number): Promise<PlaceOrderResult> {
    const { leadership, reachability, fields } = this.ports;
    const { sales } = leadership;
    if (sales === undefined) return leadership.notLeader();
    if (!reachability.isReachable && !sales.isPending(order.key))
      return unavailable(`the catalog ${reachability.problem}`);
    if (deadline <= performance.now()) return unavailable('the deadline has passed');
    if (!sales.isOpen) {
      await sales.untilOpen(deadline);
      return this.startOver(order, deadline);
    }
    const version = versionNeededBy(order);
    if (!fields.isOpenFor(version)) {
      const blocker = await fields.openFor(version);
      if (blocker !== undefined && leadership.isServing) return fieldNotKnown(order, blocker);
      return this.startOver(order, deadline);
    }
    return this.sell(sales, order, deadline);
  }

  /**
   * Repeats the lookup of the idempotency key after a wait, during which an earlier leader or another request may have
   * sold the order. The repetition ends at the latest when `placeNew` finds that the deadline has passed.
   */
  private startOver(order: LimitedOrder, deadline: number): Promise<PlaceOrderResult> | PlaceOrderResult {
    const { leadership } = this.ports;
    return leadership.isServing ? this.placeOrReplay(order, deadline) : leadership.notLeader();
  }

  /** Passes the order to the batcher and waits. Without an outcome, it reports whether the order may have been sold. */
  private async sell(sales: SalesBatcher, order: LimitedOrder, deadline: number): Promise<PlaceOrderResult> {
    const { leadership, waiters, reachability } = this.ports;
    const overload = sales.isPending(order.key) ? undefined : this.overload();
    if (overload !== undefined) return overload;
    const taken = sales.take(order);
    if (taken === undefined) return keyReused;
    const settlement = await waiters.waitForNew({ deadline, ...order });
    if (settlement !== undefined) return this.resultOf(settlement, order, { replayed: false });
    if (!sales.withdraw(taken))
      return outcomeUnknown('the catalog may have made the sale, but the order is not in the log yet');
    if (taken.stage === 'refused')
      return unavailable(`the catalog refuses it with status ${taken.refusal?.status}. The store's log has the reason`);
    if (!leadership.isServing) return leadership.notLeader();
    return unavailable(
      reachability.isReachable
        ? 'the deadline passed before the order was sent to the catalog'
        : `the catalog ${reachability.problem}`,
    );
  }

  /** Returns a rejection if a limit is reached, or undefined if there is room for one more order. */
  private overload(): PlaceOrderResult | undefined {
    const { machine, leadership } = this.ports;
    const count = machine.ledger.legacy.openCount + leadership.unrecordedCount;
    if (count >= this.options.pendingOrdersMax)
      return overloaded(`${count} orders are waiting for the catalog, which is the limit`);
    return this.keyBudget.takesOneMore(performance.now()) ? undefined : keyMemoryFull;
  }

  /**
   * Waits for the outcome of an intent: an order that release 0.1.0 logged before its sale, and that has no outcome
   * yet.
   */
  private async awaitIntent(order: LimitedOrder, deadline: number): Promise<PlaceOrderResult> {
    const settlement = await this.ports.waiters.wait({ ...order, deadline });
    return settlement === undefined
      ? outcomeUnknown('the order is recorded, but the catalog did not respond in time')
      : this.resultOf(settlement, order, { replayed: false });
  }

  /** The computed fields are read from the ledger, so the first response and every retry report the same values. */
  private resultOf(settlement: Verdict, order: OrderContent, { replayed }: { replayed: boolean }): PlaceOrderResult {
    if (settlement.kind === 'price_refused') return priceTooHigh(settlement.priceCents, order);
    if (settlement.kind !== 'placed') return notSold(settlement.reason, order);
    const { number, version } = settlement;
    const computed = computedOf(this.ports.machine.ledger.findOrder(number) ?? {});
    return { kind: 'placed', orderNumber: number, replayed, version, ...computed };
  }
}

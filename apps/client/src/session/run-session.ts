import type { ProductView, StoreClient, Unavailable } from '@toystore/contracts';
import type { Mismatch, RunReport } from '@toystore/report';
import type { HistoryRecorder, OrderEvent } from '../checks/history.js';
import type { Visit } from '../plan/session-plan.js';
import type { AcknowledgedOrder, IntendedOrder, OrderRecords } from '../records/order-records.js';
import { excerpt } from '../report/printable.js';
import { readFailure, classifyOrderResponse, type OrderAttempt } from './attempt-outcome.js';
import { compareWithRecord } from './order-check.js';
import { decideAfterAttempt, retryPolicyDefault, type OrderConclusion, type RetryPolicy } from './retry-policy.js';

/** A session's monotonic clock, in ms. */
export interface SessionClock {
  now(): number;
  /** Resolves early when the signal fires. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

export interface SessionObserver {
  /** Called when a product query has ended. The latency includes retries. */
  queried(latencyMs: number): void;
  /** Called when an order's last attempt has ended. The latency includes retries. */
  ordered(latencyMs: number, outcome: OrderConclusion['kind']): void;
  /** Called when a lookup has returned an order. The latency includes retries. */
  lookedUp?(latencyMs: number, order: AcknowledgedOrder): void;
  /** Called after each product query and its optional order. */
  visited(): void;
}

interface CallOptions {
  readonly deadlineMs: number;
  readonly signal?: AbortSignal;
}

export interface SessionPorts {
  /** The client for the store, which uses one keep-alive connection. */
  readonly store: Pick<StoreClient, 'product' | 'placeOrder' | 'order'>;
  readonly records: OrderRecords;
  readonly clock: SessionClock;
  readonly observer: SessionObserver;
  /** Generates an idempotency key that is unique across all sessions. */
  readonly newKey: () => string;
  /** Records reads and orders for the final checks. All shoppers that share it must share `clock`. */
  readonly history?: HistoryRecorder;
}

export interface SessionOptions {
  readonly client: string;
  readonly visits: Iterable<Visit>;
  readonly retry?: RetryPolicy;
  readonly interruption?: Interruption;
  /** The time on `SessionClock`, in ms, at which the shopper stops querying products. */
  readonly closesAtMs?: number;
  /** Whether the store deduplicates orders by key. If false, an order with an unknown outcome is never resent. Default true. */
  readonly idempotencyKeys?: boolean;
  /** The pause after each visit (a product query and its optional order), in ms. Default 0. */
  readonly pauseMs?: number;
  /**
   * The shopper stops verifying its orders after this many in a row were unavailable, or after it has spent a minute on
   * unavailable orders. By default, neither limit applies.
   */
  readonly readBackFailuresMax?: number;
}

/** The signals that end a shopper's run early: first gracefully, and then by aborting its requests. */
export interface Interruption {
  /** After this signal, no product query or order starts. Orders already sent are still completed and verified. */
  readonly stop: AbortSignal;
  /** Fires after `stop`. Requests in flight are then aborted, and the remaining orders stay unverified. */
  readonly giveUp: AbortSignal;
}

type OrderCounts = RunReport['orders'];

/** The results of one simulated shopper's run. Each order is counted once, under its outcome. */
export interface SessionReport extends OrderCounts {
  readonly client: string;
  readonly queries: number;
  readonly notFound: number;
  readonly failedQueries: number;
  readonly retries: number;
  /** Orders that the store returned differently from the record, or that could not be read back. */
  readonly mismatches: readonly Mismatch[];
  /** Descriptions of the responses that a correct store would not send. */
  readonly wrongAnswers: readonly string[];
}

/** The deadline of one attempt. It exceeds the store's own deadline for an order. */
const tryDeadlineMs = 15_000;
const failedReadBackMsMax = 60_000;

/**
 * Runs one simulated shopper. The shopper resends the orders that an earlier run left pending, and then queries and
 * orders products one at a time. Finally, it reads each of its orders back and compares it with its own record.
 *
 * Failures of the store are counted in the report. The promise rejects only if the session's records cannot be written.
 */
export async function runSession(ports: SessionPorts, options: SessionOptions): Promise<SessionReport> {
  return new Session(ports, options).run();
}

class Session {
  private readonly retry: RetryPolicy;
  private readonly idempotencyKeys: boolean;
  private readonly interruption: Interruption | undefined;
  private readBackFailures = 0;
  private failedReadBackMs = 0;
  private readonly placed: AcknowledgedOrder[] = [];
  private readonly mismatches: Mismatch[] = [];
  private readonly wrongAnswers: string[] = [];
  private readonly counts = {
    queries: 0,
    notFound: 0,
    failedQueries: 0,
    wanted: 0,
    soldOut: 0,
    unseen: 0,
    placed: 0,
    refused: 0,
    failed: 0,
    unresolved: 0,
    unknown: 0,
    resumed: 0,
    unverified: 0,
    retries: 0,
  };

  constructor(
    private readonly ports: SessionPorts,
    private readonly options: SessionOptions,
  ) {
    this.retry = options.retry ?? retryPolicyDefault;
    this.idempotencyKeys = options.idempotencyKeys ?? true;
    this.interruption = options.interruption;
  }

  async run(): Promise<SessionReport> {
    const { client, visits, closesAtMs = Infinity, pauseMs = 0 } = this.options;
    for (const order of this.idempotencyKeys ? this.ports.records.pending() : []) {
      if (this.isStopped) break;
      await this.resume(order);
    }
    for (const visit of visits) {
      if (this.isStopped || this.ports.clock.now() >= closesAtMs) break;
      await this.visit(visit);
      this.ports.observer.visited();
      if (pauseMs > 0) await this.ports.clock.sleep(pauseMs, this.interruption?.stop);
    }
    for (const order of this.placed) await this.check(order);
    return { client, ...this.counts, mismatches: this.mismatches, wrongAnswers: this.wrongAnswers };
  }

  private get isStopped(): boolean {
    return this.interruption?.stop.aborted === true;
  }

  private get isGivenUp(): boolean {
    return this.interruption?.giveUp.aborted === true;
  }

  private get isReadBackAbandoned(): boolean {
    const { readBackFailuresMax } = this.options;
    if (readBackFailuresMax === undefined) return false;
    return this.readBackFailures >= readBackFailuresMax || this.failedReadBackMs >= failedReadBackMsMax;
  }

  private callOptions(signal: AbortSignal | undefined): CallOptions {
    return { deadlineMs: tryDeadlineMs, ...(signal && { signal }) };
  }

  private async resume(order: IntendedOrder): Promise<void> {
    // A previous run of the client may already have placed this order, so treat it as sent before everything else.
    const outcome = await this.place(order, { sentMs: -Infinity, mayBePlaced: true });
    if (outcome.kind !== 'unresolved') this.counts.resumed += 1;
    await this.recordOutcome(order, outcome);
  }

  private async visit({ product: name, order }: Visit): Promise<void> {
    const product = await this.queryProduct(name);
    if (order === undefined || this.isStopped) return;
    this.counts.wanted += 1;
    if (product === undefined) this.counts.unseen += 1;
    else if (product.quantity <= 0) this.counts.soldOut += 1;
    else await this.order({ key: this.ports.newKey(), name, quantity: order.quantity });
  }

  private async order(intended: IntendedOrder): Promise<void> {
    // The order is journaled before it is sent, so that after a crash it is resent with the same key and is not placed
    // twice.
    await this.ports.records.intend(intended);
    const startMs = this.ports.clock.now();
    const outcome = await this.place(intended, { sentMs: startMs, mayBePlaced: false });
    this.ports.observer.ordered(this.ports.clock.now() - startMs, outcome.kind);
    await this.recordOutcome(intended, outcome);
    // The order is not retried. Wait anyway, or the shopper would use up its planned requests during a failover.
    if (outcome.kind === 'unresolved' && !this.idempotencyKeys)
      await this.ports.clock.sleep(this.retry.retryDelayMs, this.interruption?.stop);
  }

  private async queryProduct(name: string): Promise<ProductView | undefined> {
    const startMs = this.ports.clock.now();
    // A product query has no side effects, so it is aborted as soon as the session is asked to stop.
    const response = await this.query((options) => this.ports.store.product(name, options), this.interruption?.stop);
    if (response.kind === 'unavailable' && this.isStopped) return undefined;
    this.ports.observer.queried(this.ports.clock.now() - startMs);
    this.counts.queries += 1;
    if (response.kind === 'product') {
      const { quantity } = response.product;
      this.ports.history?.read({ toy: name, quantity, sentMs: startMs, endedMs: this.ports.clock.now() });
      return response.product;
    }
    if (response.kind === 'absent') this.counts.notFound += 1;
    else this.counts.failedQueries += 1;
    return undefined;
  }

  private async place(
    order: IntendedOrder,
    { sentMs, mayBePlaced }: { sentMs: number; mayBePlaced: boolean },
  ): Promise<OrderConclusion> {
    let history = { retries: 0, mayBePlaced };
    for (;;) {
      const attempt = await this.tryToPlace(order);
      const next = decideAfterAttempt(attempt, history, {
        ...this.retry,
        ...(this.isGivenUp && { retriesMax: 0 }),
        idempotencyKeys: this.idempotencyKeys,
      });
      if (next.kind === 'done') {
        this.ports.history?.order({
          toy: order.name,
          quantity: order.quantity,
          sentMs,
          endedMs: this.ports.clock.now(),
          outcome: recordedOutcome(next.outcome),
          metOutage: history.retries > 0 || (attempt.kind === 'retryable' && !this.isGivenUp),
          ...(attempt.kind === 'retryable' && this.isGivenUp && { isAborted: true }),
        });
        return next.outcome;
      }
      await this.pauseBeforeRetry(this.interruption?.giveUp);
      history = { retries: history.retries + 1, mayBePlaced: next.mayBePlaced };
    }
  }

  private async tryToPlace(order: IntendedOrder): Promise<OrderAttempt> {
    try {
      return classifyOrderResponse(
        await this.ports.store.placeOrder({
          ...order,
          ...this.callOptions(this.interruption?.giveUp),
        }),
      );
    } catch (error) {
      return readFailure(error);
    }
  }

  private async recordOutcome(order: IntendedOrder, outcome: OrderConclusion): Promise<void> {
    const { records } = this.ports;
    switch (outcome.kind) {
      case 'placed': {
        const acknowledged = { ...order, number: outcome.orderNumber, cost: outcome.cost };
        await records.acknowledge(acknowledged);
        this.placed.push(acknowledged);
        this.counts.placed += 1;
        return;
      }
      case 'refused':
        this.counts.refused += 1;
        return records.giveUp(order.key);
      case 'failed':
        this.counts.failed += 1;
        return records.giveUp(order.key);
      case 'unresolved':
        // The order stays in the journal. If the store has idempotency keys, the next run resends it with the same key.
        this.counts[this.idempotencyKeys ? 'unresolved' : 'unknown'] += 1;
        return;
      case 'wrong':
        this.wrongAnswers.push(excerpt(`order of ${order.quantity} ${order.name}: ${outcome.detail}`));
        return records.giveUp(order.key);
    }
  }

  private async check(order: AcknowledgedOrder): Promise<void> {
    const startMs = this.ports.clock.now();
    const response =
      this.isGivenUp || this.isReadBackAbandoned
        ? undefined
        : await this.query((options) => this.ports.store.order(order.number, options), this.interruption?.giveUp);
    if (response === undefined || (response.kind === 'unavailable' && this.isGivenUp)) {
      this.counts.unverified += 1;
      return;
    }
    const latencyMs = this.ports.clock.now() - startMs;
    if (response.kind === 'order') this.ports.observer.lookedUp?.(latencyMs, order);
    const detail = compareWithRecord(order, response);
    const unavailable = response.kind === 'unavailable';
    this.readBackFailures = unavailable ? this.readBackFailures + 1 : 0;
    if (unavailable) this.failedReadBackMs += latencyMs;
    if (detail === undefined) return;
    this.mismatches.push({
      client: this.options.client,
      number: order.number,
      detail: excerpt(detail),
      ...(unavailable && { unavailable }),
    });
  }

  /**
   * Retries a query until it gets a response, the retries are exhausted or the signal fires. The last failure is
   * returned as `unavailable`.
   */
  private async query<T extends { readonly kind: string }>(
    send: (options: CallOptions) => Promise<T>,
    signal: AbortSignal | undefined,
  ): Promise<T | Unavailable> {
    for (let retries = 0; ; retries += 1) {
      const response = await send(this.callOptions(signal)).catch((error: unknown) => this.readQueryFailure(error));
      if (response.kind !== 'unavailable' || retries >= this.retry.retriesMax || signal?.aborted === true)
        return response;
      await this.pauseBeforeRetry(signal);
    }
  }

  private readQueryFailure(error: unknown): Unavailable {
    const failure = readFailure(error);
    if (failure.kind === 'wrong') this.wrongAnswers.push(excerpt(failure.detail));
    return { kind: 'unavailable', detail: failure.detail, retryAfterMs: undefined };
  }

  private async pauseBeforeRetry(signal: AbortSignal | undefined): Promise<void> {
    this.counts.retries += 1;
    await this.ports.clock.sleep(this.retry.retryDelayMs, signal);
  }
}

function recordedOutcome(conclusion: OrderConclusion): OrderEvent['outcome'] {
  switch (conclusion.kind) {
    case 'placed':
      return { kind: 'placed', number: conclusion.orderNumber };
    case 'refused':
      return { kind: 'rejected' };
    case 'failed':
      return { kind: 'failed' };
    case 'unresolved':
    case 'wrong':
      return { kind: 'unknown' };
  }
}

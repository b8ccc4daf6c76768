import { OrderAudit } from '../audit/order-audit.js';
import { toDecimal } from '../money/price.js';
import { writeMaxCost } from '../orders/max-cost.js';
import { contentOf, type OrderRequest } from '../orders/order-content.js';
import { OrderView } from '../orders/order-view.js';
import { OrderPlacedView } from '../orders/place-order.js';
import {
  type NotLeader,
  type PlaceOrderResult,
  readNotLeader,
  readPlaced,
  readRejection,
} from './place-order-result.js';
import { headerNames, orderPath, orderRoutes } from '../routes.js';
import type { HttpTransport } from '../transport/http-transport.js';

import { readMessage, readProblem, type Unavailable, unavailableOrThrow, unexpected } from './read-response.js';
import { type CallOptions, CallSender, type Exchanged } from './call-sender.js';

/** An order, with the options of the call that places it. */
export interface OrderToPlace extends OrderRequest {
  /** The time limit for placing the order, in ms from now. `OrderClient` also sends it to the replica. */
  readonly deadlineMs: number;
  readonly signal?: AbortSignal;
  /** See `CallOptions.isRepeat`. */
  readonly isRepeat?: boolean;
}

export type OrderResult =
  { readonly kind: 'order'; readonly order: OrderView } | { readonly kind: 'absent' } | NotLeader | Unavailable;

export type OrderAuditResult = { readonly kind: 'audit'; readonly audit: OrderAudit } | Unavailable;

/** The statuses with which a replica, or a proxy in front of it, reports a failure that a retry may overcome. */
const transientStatuses: ReadonlySet<number> = new Set([408, 502, 503, 504]);

/**
 * A client for the internal API of one order replica.
 *
 * Every method rejects with a `TransportError` if it receives no usable response. Retrying an order with the same
 * idempotency key is always safe.
 */
export class OrderClient {
  private readonly sender: CallSender;

  constructor(transport: HttpTransport, receiver = 'order') {
    this.sender = new CallSender(transport, receiver);
  }

  async placeOrder(order: OrderToPlace): Promise<PlaceOrderResult> {
    const { key, maxCostCents, deadlineMs, signal, isRepeat } = order;
    const headers = {
      [headerNames.idempotencyKey]: key,
      [headerNames.deadlineMs]: String(Math.max(0, Math.floor(deadlineMs))),
      ...(maxCostCents !== undefined && writeMaxCost(toDecimal(maxCostCents))),
    };
    const { response, target } = await this.sender.post(orderRoutes.orders, contentOf(order), {
      headers,
      deadlineMs,
      signal,
      isRepeat,
    });
    if (response.status === 200) {
      return readPlaced(readMessage(OrderPlacedView, response, target), response.headers);
    }
    const problem = readProblem(response);
    if (problem.status === 421) return readNotLeader(problem);
    const rejection = readRejection(problem);
    if (rejection !== undefined) return rejection;
    throw unexpected(problem, target);
  }

  async getOrder(number: number, options: CallOptions = {}): Promise<OrderResult> {
    const { response, target } = await this.sender.get(orderPath(number), options);
    if (response.status === 200) return { kind: 'order', order: readMessage(OrderView, response, target) };
    const problem = readProblem(response);
    if (problem.code === 'order-not-found') return { kind: 'absent' };
    if (problem.status === 421) return readNotLeader(problem);
    return unavailableOrThrow(problem, target);
  }

  /**
   * Calls any GET route of the replica. A result of the kind `response` is final, and may be an error response, so pass
   * it to `readResult`. After any other result, retry at the current leader.
   */
  async get(
    path: string,
    options: CallOptions = {},
  ): Promise<({ readonly kind: 'response' } & Exchanged) | NotLeader | Unavailable> {
    const { response, target } = await this.sender.get(path, options);
    if (response.status >= 400) {
      const problem = readProblem(response);
      const { status, detail, retryAfterMs, members } = problem;
      if (status === 421) return readNotLeader(problem);
      // A replica rejects a call that an intermediary has sent twice, and accepts a retry with a new signature.
      const isDuplicate = status === 401 && members['reason'] === 'replayed';
      if (isDuplicate || transientStatuses.has(status)) return { kind: 'unavailable', detail, retryAfterMs };
    }
    return { kind: 'response', response, target };
  }

  /** Returns a summary of the replica's applied state. The replica does not have to be the leader. */
  async audit(options: CallOptions = {}): Promise<OrderAuditResult> {
    const { response, target } = await this.sender.get(orderRoutes.audit, options);
    if (response.status === 200) return { kind: 'audit', audit: readMessage(OrderAudit, response, target) };
    return unavailableOrThrow(readProblem(response), target);
  }
}

import { Injectable } from '@nestjs/common';
import {
  headerNames,
  type OrderNumber,
  type OrderPlaced,
  type OrderRequest,
  type OrderView,
  unreachable,
  writeRefusal,
} from '@toystore/contracts';
import { LookUpOrder, SubmitOrder } from '@toystore/domain/frontend';
import { type LogFacts, ProblemError } from '@toystore/service';
import { SuggestionsService } from '../products/suggestions.service.js';
import { unknownProduct } from '../products/unknown-product.js';
import { OrderMetrics } from './order-metrics.js';
import { readFailureProblem } from './read-failure-problem.js';

/** Receives the leader that was called and the number of attempts, for the request log. */
type Annotate = (facts: LogFacts) => void;

/** Places and finds orders. Both methods report a rejection by throwing a `ProblemError`. */
@Injectable()
export class OrdersService {
  constructor(
    private readonly submitOrder: SubmitOrder,
    private readonly lookUpOrder: LookUpOrder,
    private readonly suggestions: SuggestionsService,
    private readonly metrics: OrderMetrics,
  ) {}

  /** Resolves when the order is durable. It is placed at most once for its key, however often this is called. */
  async place(order: OrderRequest, annotate?: Annotate): Promise<OrderPlaced> {
    const startedAt = performance.now();
    const settled = await this.submitOrder.execute(order);
    this.metrics.record(settled, performance.now() - startedAt);
    const { outcome, attempts, leader } = settled;
    annotate?.({ outcome: outcome.kind, leader: leader?.id, term: leader?.term, attempts });
    if (outcome.kind === 'placed') return outcome;

    const extra = { headers: { [headerNames.idempotencyKey]: order.key } };
    const similar = outcome.kind === 'unknown_product' ? await this.suggestions.similarTo(order.name) : undefined;
    throw similar === undefined
      ? ProblemError.of(writeRefusal(outcome), extra)
      : unknownProduct(order.name, similar, extra);
  }

  /** Looks an order up by its number. Every order that has been acknowledged is found. */
  async find(number: OrderNumber, annotate?: Annotate): Promise<OrderView> {
    const { found, attempts, leader } = await this.lookUpOrder.execute(number);
    annotate?.({ leader: leader?.id, term: leader?.term, attempts });
    switch (found.kind) {
      case 'order':
        return found.order;
      case 'absent':
        throw new ProblemError('order-not-found', `There is no order ${number}.`);
      case 'overloaded':
      case 'no_leader':
        throw readFailureProblem(found.kind);
      default:
        return unreachable(found);
    }
  }
}

import { Inject, Injectable } from '@nestjs/common';
import type { Leader } from '@quorumkit/leader';
import { callLeader } from '@toystore/cluster';
import {
  headerNames,
  type OrderNumber,
  type OrderPlaced,
  type OrderRequest,
  type OrderView,
  writeRefusal,
} from '@toystore/contracts';
import { SubmitOrder } from '@toystore/domain/frontend';
import { type LogFacts, ProblemError } from '@toystore/service';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { ORDER_GROUP, type OrderGroup } from '../nomination/nomination.module.js';
import { RebuildBudget } from '../products/rebuild-budget.js';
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
    @Inject(ORDER_GROUP) private readonly group: OrderGroup,
    private readonly suggestions: SuggestionsService,
    private readonly metrics: OrderMetrics,
    private readonly rebuilds: RebuildBudget,
    @Inject(frontendConfig.KEY) private readonly config: FrontendConfig,
  ) {}

  /** Resolves when the order is durable. It is placed at most once for its key, however often this is called. */
  async place(order: OrderRequest, annotate?: Annotate): Promise<OrderPlaced> {
    const startedAt = performance.now();
    const settled = await this.rebuilds.during(this.submitOrder.execute(order));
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

  /** Looks an order up on the leader, which has every order that has been acknowledged. */
  async find(number: OrderNumber, annotate?: Annotate): Promise<OrderView> {
    let attempts = 0;
    let leader: Leader | undefined;
    try {
      const found = await callLeader(this.group, { deadlineMs: this.config.orderDeadlineMs }, (called, options) => {
        attempts += 1;
        leader = called;
        return this.group.replica(called).getOrder(number, options);
      });
      if (found.kind === 'order') return found.order;
    } catch (error) {
      throw readFailureProblem(error);
    } finally {
      annotate?.({ leader: leader?.id, term: leader?.term, attempts });
    }
    throw new ProblemError('order-not-found', `There is no order ${number}.`);
  }
}

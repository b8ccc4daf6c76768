import { type Attempt, BackpressureError, type Leader } from '@quorumkit/leader';
import type { OrderOutcome, OrderRequest } from '@toystore/contracts';
import { failureKindOf, UnsettledAttemptError } from './attempt-failure.js';
import type { OrderGroup } from './order-group.js';
import { judgeResponse } from './judge-response.js';

/** The outcome of a request, with the number of attempts and the last leader that was called, for the request log. */
export interface SettledRequest {
  readonly outcome: OrderOutcome;
  readonly attempts: number;
  readonly leader: Leader | undefined;
}

export interface SubmitOrderOptions {
  /** The maximum time for which a shopper waits for a response, in ms. */
  readonly deadlineMs: number;
  /**
   * The maximum number of orders in flight. Further orders are rejected immediately. By default, only the limit of the
   * `OrderGroup` client applies.
   */
  readonly ordersMax?: number;
}

const tooMany: OrderOutcome = {
  kind: 'overloaded',
  detail: 'Too many orders are waiting at this frontend. Nothing was placed; send the order again.',
  // Rejecting orders also costs an overloaded frontend time. Clients that wait 2 s instead of 1 s send half as many
  // retries for it to reject.
  retryAfterMs: 2_000,
};

/**
 * Places one order through the leader, and retries it across leader changes.
 *
 * It guarantees an outcome within the deadline, and uses the same idempotency key for every attempt. Any outcome other
 * than `placed` and `outcome_unknown` means that nothing was placed. After `outcome_unknown`, the order may or may not
 * have been placed.
 */
export class SubmitOrder {
  private inFlight = 0;

  constructor(
    private readonly group: OrderGroup,
    private readonly options: SubmitOrderOptions,
  ) {}

  async execute(request: OrderRequest): Promise<SettledRequest> {
    // Shed excess load in the frontend, where it costs almost nothing. A later rejection would take time from the
    // orders that are being placed.
    if (this.inFlight >= (this.options.ordersMax ?? Infinity))
      return { outcome: tooMany, attempts: 0, leader: undefined };
    this.inFlight += 1;
    try {
      return await this.submit(request);
    } finally {
      this.inFlight -= 1;
    }
  }

  private async submit(request: OrderRequest): Promise<SettledRequest> {
    const deadline = performance.now() + this.options.deadlineMs;
    let attempts = 0;
    let target: Leader | undefined;
    try {
      const outcome = await this.group.call(
        (leader, attempt) => {
          attempts += 1;
          target = leader;
          return this.attempt(request, leader, attempt);
        },
        { deadline, retryIndeterminate: true, classify: failureKindOf },
      );
      return { outcome, attempts, leader: target };
    } catch (error) {
      return { outcome: this.outcomeOf(error), attempts, leader: target };
    }
  }

  private async attempt(request: OrderRequest, leader: Leader, attempt: Attempt): Promise<OrderOutcome> {
    const { deadline, signal, isRepeat } = attempt;
    const response = await this.group
      .replica(leader)
      .placeOrder({ deadlineMs: deadline - performance.now(), signal, isRepeat, ...request });
    // Read this only now, because a second attempt may have started during the wait.
    const { indeterminateBefore } = attempt;
    const verdict = judgeResponse(response, indeterminateBefore);
    if (verdict.kind === 'final') return verdict.outcome;
    throw new UnsettledAttemptError(leader.id, verdict.placedNothing, response.kind);
  }

  /**
   * Returns the outcome when no attempt got a final response. `OrderGroup.call` throws an indeterminate error if and
   * only if an attempt may have had an effect.
   */
  private outcomeOf(error: unknown): OrderOutcome {
    const waitedSeconds = this.options.deadlineMs / 1000;
    if (error instanceof BackpressureError) return tooMany;
    // The directory describes slow members in a string.
    const slowness = error instanceof Error && typeof error.cause === 'string' ? ` (${error.cause})` : '';
    switch (failureKindOf(error)) {
      case 'unreachable':
        return {
          kind: 'no_leader',
          detail: `No leader could be reached within ${waitedSeconds} s${slowness}. Nothing was placed; send the order again.`,
        };
      case 'indeterminate':
        return {
          kind: 'outcome_unknown',
          detail: `The order was sent, but no response arrived within ${waitedSeconds} s. It may have been placed; send it again with the same Idempotency-Key to learn its outcome.`,
        };
      case 'final':
        // Any other error, such as an unexpected response or a bug, must not be reported as a missing leader.
        throw error;
    }
  }
}

import { type Attempt, BackpressureError, type Leader } from '@quorumkit/leader';
import { type OrderNumber, type OrderView, unreachable } from '@toystore/contracts';
import { failureKindOf, UnsettledAttemptError } from './attempt-failure.js';
import { notLeaderError, type OrderGroup } from './order-group.js';

export type FoundOrder =
  | { readonly kind: 'order'; readonly order: OrderView }
  | { readonly kind: 'absent' }
  | { readonly kind: 'no_leader' }
  | { readonly kind: 'overloaded' };

/** The result of a lookup, with the number of attempts and the last leader that was called, for the request log. */
export interface OrderSearch {
  readonly found: FoundOrder;
  readonly attempts: number;
  readonly leader: Leader | undefined;
}

/** Looks up one order on the leader, which has every acknowledged order. A read is always safe to retry. */
export class LookUpOrder {
  constructor(
    private readonly group: OrderGroup,
    private readonly options: { readonly deadlineMs: number },
  ) {}

  async execute(number: OrderNumber): Promise<OrderSearch> {
    const deadline = performance.now() + this.options.deadlineMs;
    let attempts = 0;
    let target: Leader | undefined;
    try {
      const found = await this.group.call(
        (leader, attempt) => {
          attempts += 1;
          target = leader;
          return this.query(number, leader, attempt);
        },
        { deadline, retryIndeterminate: true, classify: failureKindOf },
      );
      return { found, attempts, leader: target };
    } catch (error) {
      return { found: notFoundOut(error), attempts, leader: target };
    }
  }

  private async query(
    number: OrderNumber,
    leader: Leader,
    { deadline, signal, isRepeat }: Attempt,
  ): Promise<FoundOrder> {
    const response = await this.group
      .replica(leader)
      .getOrder(number, { deadlineMs: deadline - performance.now(), signal, isRepeat });
    switch (response.kind) {
      case 'order':
      case 'absent':
        return response;
      case 'not_leader':
        throw notLeaderError(this.group, leader.id, response);
      case 'unavailable':
        throw new UnsettledAttemptError(leader.id, true, response.kind);
      default:
        return unreachable(response);
    }
  }
}

function notFoundOut(error: unknown): FoundOrder {
  if (error instanceof BackpressureError) return { kind: 'overloaded' };
  if (failureKindOf(error) !== 'final') return { kind: 'no_leader' };
  // Any other error, such as an unexpected response or a bug, must not be reported as a missing leader.
  throw error;
}

import type { OrderNumber, OrderView } from '@toystore/contracts';
import type { OrderGroup } from './order-group.js';
import { type LeaderRead, type ReadFailure, readFromLeader } from './read-from-leader.js';

type LookupResponse = { readonly kind: 'order'; readonly order: OrderView } | { readonly kind: 'absent' };

export type FoundOrder = LookupResponse | ReadFailure;

/** Looks up one order on the leader, which has every acknowledged order. */
export class LookUpOrder {
  constructor(
    private readonly group: OrderGroup,
    private readonly options: { readonly deadlineMs: number },
  ) {}

  execute(number: OrderNumber): Promise<LeaderRead<LookupResponse>> {
    return readFromLeader<LookupResponse>(this.group, this.options.deadlineMs, (leader, options) =>
      this.group.replica(leader).getOrder(number, options),
    );
  }
}

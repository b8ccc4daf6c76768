import type { Attempt, CallOptions, Leader } from '@quorumkit/leader';
import type { OrderClient } from '@toystore/contracts';

/** The `OrderClient` methods that the frontend calls on an order replica to serve shoppers. */
export type OrderReplica = Pick<OrderClient, 'placeOrder' | 'getOrder'>;

/** The order replicas as a group with one leader. A `GroupConnection` implements it. Tests use an in-memory group. */
export interface OrderGroup {
  /**
   * Runs `fn` against the leader, and retries after a leader change until the deadline, like `LeaderDirectory.call`.
   */
  call<T>(fn: (leader: Leader, attempt: Attempt) => Promise<T>, options?: CallOptions): Promise<T>;
  replica(leader: Leader): OrderReplica;
}

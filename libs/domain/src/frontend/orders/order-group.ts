import { type Attempt, type CallOptions, type Leader, NotLeaderError } from '@quorumkit/leader';
import type { NotLeader, OrderClient } from '@toystore/contracts';

/** The `OrderClient` methods that the frontend calls on an order replica to serve shoppers. */
export type OrderReplica = Pick<OrderClient, 'placeOrder' | 'getOrder'>;

/**
 * The order replicas as a group with one leader. In production this interface is implemented by a `LeaderDirectory` and
 * a client for each member. Tests use an in-memory group.
 */
export interface OrderGroup {
  /**
   * Runs `fn` against the leader, and retries after a leader change until the deadline, like `LeaderDirectory.call`.
   */
  call<T>(fn: (leader: Leader, attempt: Attempt) => Promise<T>, options?: CallOptions): Promise<T>;
  replica(leader: Leader): OrderReplica;
  /** Returns the base URL of a member. It is used to resolve a leader hint, which names the leader by id. */
  urlOf(id: string): string | undefined;
}

/**
 * Converts a replica's `not_leader` response to the error that the leader directory expects, including the leader hint.
 */
export function notLeaderError(group: OrderGroup, replica: string, response: NotLeader): NotLeaderError {
  const url = response.leader === undefined ? undefined : group.urlOf(response.leader);
  const hint = response.leader === undefined || url === undefined ? undefined : { id: response.leader, url };
  return new NotLeaderError(replica, hint, response.term);
}

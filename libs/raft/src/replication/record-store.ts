import type { RaftState } from '../state.js';
import type { Follower, FromStore } from '../state/follower.js';

/**
 * Records the id of a follower's log store from its response. The id changes when the follower loses its data. The
 * caller must already have discarded late responses from a replaced store. If the group's configuration lists another
 * id, the function emits the trace event `memberLostStore` once.
 *
 * @returns Whether the response comes from the previously known store. If it does not, the acknowledgements of the
 * previous store no longer count.
 */
export function recordStore(raft: RaftState, follower: Follower, response: FromStore): boolean {
  const known = follower.storeId;
  follower.respondedFromStore(response, raft.lastRequestId);
  const { peer, storeId } = follower;
  if (storeId === known) return true;
  if (storeId !== undefined && follower.hasLostStore) raft.trace({ kind: 'memberLostStore', peer, storeId });
  return false;
}

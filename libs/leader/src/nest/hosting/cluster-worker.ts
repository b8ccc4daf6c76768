import cluster from 'node:cluster';
import { MemberInUseError } from '../../primitives/errors/leader-errors.js';
import { StoreInUseError } from '../../log-store/errors.js';

/**
 * Returns an explanation if this `node:cluster` worker failed to start because another worker already runs as the same
 * Raft member, or else undefined. Workers share one port, so other members could not address them individually.
 */
export function clusterWorkerProblem(error: unknown): string | undefined {
  const isTaken = error instanceof MemberInUseError || error instanceof StoreInUseError;
  if (!cluster.isWorker || !isTaken) return undefined;
  return (
    "only one worker of a cluster (node:cluster, PM2's cluster mode) can be a member, and another worker " +
    "already is. Run each member as a separate process with its own nodeId and port (PM2's fork mode), or " +
    'store the log on PostgreSQL or etcd, where every worker can be a member'
  );
}

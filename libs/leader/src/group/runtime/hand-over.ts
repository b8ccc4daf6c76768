import type { ReplicaId } from '@quorumkit/raft';
import type { HandOverReason } from '@quorumkit/raft/internal';
import { TransferFailedError } from '../../primitives/errors/leader-errors.js';
import type { GroupReplica } from './group-replica.js';
import type { StepDownReason } from './step-down-reason.js';

/**
 * Transfers leadership. The `@OnDeposed` methods run and are awaited first, and then the target takes over.
 *
 * @param reason - Set if the Raft core has recommended the transfer.
 * @throws NotLeaderError if this replica is not the leader.
 * @throws TransferFailedError or DeadlineExceededError if no member took over. This replica then remains the leader and
 * serves again.
 */
export async function handOverLeadership(
  replica: GroupReplica,
  to: string | undefined,
  stepDownReason: StepDownReason,
  reason?: HandOverReason,
): Promise<void> {
  if (replica.status?.role !== 'leader') throw replica.notLeader();
  const { term } = replica.status;
  const leads = (): boolean => replica.status?.role === 'leader' && replica.status.term === term;
  await replica.leadership.release();
  try {
    if (!leads()) return;
    replica.leavesFor = stepDownReason;
    replica.running.submit({ kind: 'transferLeadership', target: to as ReplicaId | undefined, reason });
    // A slow server must commit the write in flight, the queued commands and the record that gives up leadership.
    const commitsMs = 3 * (replica.slowness?.callMs ?? 0);
    const deadline = replica.ports.clock.now() + replica.config.limits.transferTimeoutMs + commitsMs;
    await replica.changes.until(
      () => !leads() || replica.status?.transferringTo === undefined,
      deadline,
      `leadership to pass to ${to ?? 'another member'}`,
    );
    if (leads()) throw new TransferFailedError(replica.config.nodeId, to, term);
  } finally {
    if (leads()) replica.leavesFor = undefined;
    replica.leadership.readmit();
  }
}

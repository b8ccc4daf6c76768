import type { OrderAudit } from '@toystore/contracts';
import { counted } from '../counted.js';

const entries = (count: number, kind: string): string => counted(count, `${kind} entry`, `${kind} entries`);

/** Returns the reasons why the replicas are not idle, or an empty list if they are. */
export function whyNotIdle(audits: readonly OrderAudit[]): readonly string[] {
  if (audits.length === 0) return ['no order replica responds'];
  const reasons = audits.flatMap((audit) => {
    const { replica, openIntents, appliedIndex, commitIndex, lastLogIndex } = audit;
    return [
      ...(openIntents > 0 ? [`${replica} has ${counted(openIntents, 'open intent')}`] : []),
      ...(appliedIndex < commitIndex
        ? [`${replica} has applied ${appliedIndex} of ${entries(commitIndex, 'committed')}`]
        : []),
      // A leader's uncommitted entries are still being replicated. A follower's are ignored, because they may be
      // truncated instead.
      ...(audit.role === 'leader' && lastLogIndex > commitIndex
        ? [`${replica} is the leader and has ${entries(lastLogIndex - commitIndex, 'uncommitted')}`]
        : []),
    ];
  });
  const applied = new Set(audits.map(({ appliedIndex }) => appliedIndex));
  if (applied.size > 1) {
    reasons.push(
      `the replicas have applied different numbers of entries: ${audits.map(({ replica, appliedIndex }) => `${replica} ${appliedIndex}`).join(', ')}`,
    );
  }
  return reasons;
}

/**
 * Returns a reason to keep waiting while there is no order leader, because the catalog may then have a sale that the
 * order log lacks. Returns none if no majority is running, because no leader can be elected then.
 */
export function whyUnrecorded(
  audits: readonly OrderAudit[],
  { notRunning }: { notRunning: number },
): readonly string[] {
  const hasMajority = audits.length > notRunning;
  return hasMajority && !audits.some(({ role }) => role === 'leader') ? ['no replica is the leader'] : [];
}

/** Whether the orders are the same in two readings (audits) of the same replicas. */
export function isUnchanged(before: readonly OrderAudit[], after: readonly OrderAudit[]): boolean {
  return (
    before.length === after.length &&
    before.every((audit, offset) => {
      const later = after[offset];
      return (
        later !== undefined &&
        later.replica === audit.replica &&
        later.hash === audit.hash &&
        later.orders === audit.orders &&
        later.openIntents === audit.openIntents
      );
    })
  );
}

import type { MemberReport } from '@quorumkit/leader';

/** A replica's report of its leader counts only if their last contact is more recent than this, in ms. */
const contactAgeMsMax = 2_000;
/** Exceeds `contactAgeMsMax`, so that a leader that has died is never confirmed. */
const confirmedAfterMs = 5_000;

/** A leader that the order replicas follow, but that this frontend has not adopted. */
export interface MissedLeader {
  readonly id: string;
  readonly term: number;
  readonly firstSeenAt: number;
  /** Whether it has led for so long that no election explains why the frontend misses it. */
  readonly isConfirmed: boolean;
  readonly why: string;
}

/**
 * Finds a working leader in the replies to a frontend that has none.
 *
 * @param before - The result for the previous replies.
 */
export function findMissedLeader(
  reports: readonly MemberReport[],
  before: MissedLeader | undefined,
  now: number,
): MissedLeader | undefined {
  const witness = reports
    .flatMap(({ reply }) => (reply.kind === 'status' ? reply.status : []))
    .find(({ leader, leaderContactAgeMs, obstacle }) => leader && leaderContactAgeMs < contactAgeMsMax && !obstacle);
  if (witness?.leader === undefined) return undefined;
  const { leader: id, term } = witness;
  const reply = reports.find(({ member }) => member.id === id)?.reply;
  if (reply?.kind === 'status' && (!reply.status.inOffice || reply.status.obstacle)) return undefined;
  const firstSeenAt = before?.id === id && before.term === term ? before.firstSeenAt : now;
  const failures = reports.flatMap(({ member, reply }) =>
    reply.kind === 'status' ? [] : `${member.id}: ${reply.why}`,
  );
  const why = failures.join('; ') || 'check MEMBERS, and restart this frontend';
  return { id, term, firstSeenAt, isConfirmed: now - firstSeenAt >= confirmedAfterMs, why };
}

import type { MemberReport } from '@quorumkit/leader';

/** A replica's report of its leader counts only if their last contact is more recent than this, in ms. */
const contactAgeMsMax = 2_000;
/** Exceeds `contactAgeMsMax`, so that a leader that has died is never confirmed. */
const confirmedAfterMs = 5_000;

/** A leader that the order replicas follow, but that this frontend has not adopted. */
export interface MissedLeader {
  readonly id: string;
  readonly term: number;
  /** When this frontend first missed this leader in this term. */
  readonly firstSeenAt: number;
  /** Whether it has led for so long that no election explains why the frontend misses it. */
  readonly isConfirmed: boolean;
  /** The likely cause, for the operator. */
  readonly why: string;
}

/**
 * Finds a working leader in the replicas' status reports, for a frontend that has no leader. Such a frontend may be
 * partitioned from the leader or misconfigured, while the other frontends can still place orders.
 *
 * @param previous the result for the previous reports
 */
export function findMissedLeader(
  reports: readonly MemberReport[],
  previous: MissedLeader | undefined,
  now: number,
): MissedLeader | undefined {
  const leader = recentlyFollowedLeader(reports);
  if (leader === undefined || reportsThatItCannotServe(leader.id, reports)) return undefined;
  const isSameLeader = previous?.id === leader.id && previous.term === leader.term;
  const firstSeenAt = isSameLeader ? previous.firstSeenAt : now;
  return { ...leader, firstSeenAt, isConfirmed: now - firstSeenAt >= confirmedAfterMs, why: likelyCause(reports) };
}

/** Returns the leader of the first healthy replica that has had recent contact with one. */
function recentlyFollowedLeader(reports: readonly MemberReport[]): Pick<MissedLeader, 'id' | 'term'> | undefined {
  for (const { reply } of reports) {
    if (reply.kind !== 'status' || reply.status.obstacle) continue;
    const { leader, term, leaderContactAgeMs } = reply.status;
    if (leader && leaderContactAgeMs < contactAgeMsMax) return { id: leader, term };
  }
  return undefined;
}

/** A leader that did not respond may still work, because only this frontend may be unable to reach it. */
function reportsThatItCannotServe(leaderId: string, reports: readonly MemberReport[]): boolean {
  const reply = reports.find(({ member }) => member.id === leaderId)?.reply;
  if (reply?.kind !== 'status') return false;
  return !reply.status.inOffice || Boolean(reply.status.obstacle);
}

/** Lists the failed status requests. If every replica responded, the frontend's list of members is the suspect. */
function likelyCause(reports: readonly MemberReport[]): string {
  const failures = reports.flatMap(({ member, reply }) =>
    reply.kind === 'status' ? [] : `${member.id}: ${reply.why}`,
  );
  return failures.join('; ') || 'check MEMBERS, and restart this frontend';
}

import type { Leader } from '@quorumkit/leader';
import type { ReadinessResult } from '@toystore/service';
import type { MissedLeader } from './missed-leader.js';

interface LeaderKnowledge {
  readonly leader: Leader | undefined;
  readonly missedLeader?: MissedLeader | undefined;
  readonly hasFoundLeader: boolean;
  readonly hasHeartbeatStarted: boolean;
}

/**
 * The `/health/ready` check for the order group's leader. A newly started frontend is not ready until it has found the
 * leader or its first heartbeat is due. After that it is ready even without a leader, because no other frontend could
 * place orders either, and all of them can still serve products. The exception is a leader that works but that
 * this frontend cannot use, because shoppers should then be sent to another frontend.
 */
export function leaderReadiness({
  leader,
  missedLeader,
  hasFoundLeader,
  hasHeartbeatStarted,
}: LeaderKnowledge): ReadinessResult {
  if (leader !== undefined) return { ready: true };
  if (missedLeader?.isConfirmed)
    return {
      ready: false,
      reason: `${missedLeader.id} leads the order group, but this frontend cannot use it: no order can be placed here, and the frontend's log has the cause`,
    };
  if (!hasFoundLeader && !hasHeartbeatStarted)
    return { ready: false, reason: 'no leader of the order group was found yet' };
  return {
    ready: true,
    lacks:
      'the order group has no leader that a majority of its replicas follows: no order can be placed until it has one',
  };
}

import type { GroupCalls } from '../../group/observing/group-calls.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import type { MemberReport, ReportChannel } from './report-channel.js';

const timeoutMs = 2000;

/**
 * Sends a member's job reports and offers to take over to the leader with `POST /leader/reports`. It is used with
 * embedded Raft, whose members have working addresses for each other.
 */
export class DirectReports implements ReportChannel {
  readonly isDurable = false;

  constructor(
    private readonly replica: GroupReplica,
    private readonly calls: GroupCalls,
  ) {}

  async send(report: MemberReport): Promise<void> {
    const leader = this.replica.leaderRef();
    if (leader === undefined) throw this.replica.notLeader();
    await this.calls.post({ ...leader, priority: 1 }, '/leader/reports', { report }, timeoutMs);
  }
}

import type { Term } from '@quorumkit/raft';
import { settledConfigurationOf } from '../../src/wire/calls/settled-configuration.js';
import type { InMemoryCluster } from '../../src/testing/in-memory-cluster.js';
import type { ManualClock } from '../../src/testing/manual-clock.js';
import type { MemberCalls } from '../../src/wire/calls/member-calls.js';

/** Serves the calls of a `LeaderDirectory` from the replicas of an in-memory cluster. */
export class ClusterCalls implements MemberCalls {
  /** The ids of the members whose process hangs. They accept calls but never respond. */
  readonly hanging = new Set<string>();
  readonly nominations: string[] = [];
  /** If false, the members behave like a release whose status does not include the member list. */
  reportsMembers = true;
  /** The group id that each member reports, by member id. A member without an entry reports no group id. */
  readonly groupIds = new Map<string, string>();
  /** The time that each member takes to respond to a status request. */
  statusDelayMs = 0;
  statuses = 0;

  constructor(
    private readonly cluster: InMemoryCluster,
    private readonly clock: ManualClock,
  ) {}

  async status({ id }: { readonly id: string }, timeoutMs: number): ReturnType<MemberCalls['status']> {
    this.statuses++;
    if (this.hanging.has(id) || this.statusDelayMs > timeoutMs) return this.afterTimeout(timeoutMs);
    if (this.statusDelayMs > 0) await this.afterTimeout(this.statusDelayMs);
    const member = this.cluster.member(id);
    if (!member.isRunning) return { kind: 'gone', why: 'connect ECONNREFUSED' };
    const { term, role, leader, serving, lastLogIndex, lastLogTerm } = member.election.state();
    const driver = member.replica?.status === undefined ? undefined : member.replica.running;
    const leaderContactAgeMs = driver?.leaderContactAgeMs() ?? Infinity;
    const configuration = driver === undefined || !this.reportsMembers ? null : settledConfigurationOf(driver.status());
    return {
      kind: 'status',
      status: {
        id,
        term,
        role,
        leader,
        inOffice: serving,
        lastLogIndex,
        lastLogTerm,
        history: 'some',
        leaderContactAgeMs,
        configuration,
        groupId: this.groupIds.get(id),
      },
    };
  }

  async nominate(
    { id }: { readonly id: string },
    { observedTerm, nominee }: { readonly observedTerm: number; readonly nominee: string },
  ): ReturnType<MemberCalls['nominate']> {
    const member = this.cluster.member(id);
    if (!member.isRunning || this.hanging.has(id)) return { kind: 'failed', why: 'connect ECONNREFUSED' };
    const why = member.replica?.hint({
      kind: nominee === id ? 'nominate' : 'forgetLeader',
      observedTerm: observedTerm as Term,
    });
    if (nominee === id) this.nominations.push(`${id}${why === undefined ? '' : ' refused'}`);
    return why === undefined ? { kind: 'accepted' } : { kind: 'refused', why };
  }

  async hint(): Promise<undefined> {
    return undefined;
  }

  async close(): Promise<void> {}

  private afterTimeout(ms: number): Promise<{ readonly kind: 'silent'; readonly why: string }> {
    return new Promise((resolve) =>
      this.clock.setTimer(this.clock.now() + ms, () => resolve({ kind: 'silent', why: 'timeout' })),
    );
  }
}

import type { Term } from '@quorumkit/raft';
import { BehaviorSubject, type Observable, distinctUntilChanged, map } from 'rxjs';
import { type GroupReplica, requireOpen } from '../runtime/group-replica.js';
import { handOverLeadership } from '../runtime/hand-over.js';
import { Election, type ElectionState, type Fence } from './election.js';

/** Implements the public `Election` on top of one replica. Until the replica exists, it reports the role `stopped`. */
export class GroupElection extends Election {
  readonly state$: Observable<ElectionState>;
  readonly role$: Observable<ElectionState['role']>;
  readonly leader$: Observable<string | undefined>;
  private readonly states: BehaviorSubject<ElectionState>;

  constructor(
    private readonly replica: () => GroupReplica | undefined,
    private readonly group: string,
    private readonly nodeId: string,
  ) {
    super();
    this.states = new BehaviorSubject(this.state());
    this.state$ = this.states.asObservable();
    this.role$ = this.state$.pipe(
      map((state) => state.role),
      distinctUntilChanged(),
    );
    this.leader$ = this.state$.pipe(
      map((state) => state.leader),
      distinctUntilChanged(),
    );
  }

  /** Emits the current state to the subscribers. Call it on each change of the replica's status. */
  announce(): void {
    this.states.next(this.state());
  }

  state(): ElectionState {
    const replica = this.replica();
    const status = replica?.status && replica.running.status();
    return {
      group: this.group,
      id: replica && status ? replica.config.nodeId : this.nodeId,
      role: status?.role ?? 'stopped',
      term: status?.term ?? 0,
      leader: status?.leader,
      leaderUrl: replica?.members.find(({ id }) => id === status?.leader)?.url,
      serving: status?.role === 'leader' && replica?.leadership.isServing === true,
      lastLogIndex: status?.lastLogIndex ?? 0,
      lastLogTerm: status?.lastLogTerm ?? 0,
      commitIndex: status?.commitIndex ?? 0,
      appliedIndex: replica?.state.appliedIndex ?? 0,
      transferringTo: status?.transferringTo,
    };
  }

  isLeader(): boolean {
    const replica = this.replica();
    if (replica?.status?.role !== 'leader') return false;
    const { clock } = replica.ports;
    const { leaseUntil } = replica.running.status();
    const leaseMs = replica.running.leaderLeaseMs ?? replica.config.raft.electionTimeoutMinMs;
    const sleptMs = clock.sleptSince?.(leaseUntil - leaseMs) ?? 0;
    return clock.now() + sleptMs < leaseUntil;
  }

  async verifyLeader(options: { readonly deadline?: number } = {}): Promise<Fence> {
    const replica = requireOpen(this.replica(), this.group);
    if (replica.status?.role !== 'leader') throw replica.notLeader();
    const deadline = options.deadline ?? replica.ports.clock.now() + replica.config.limits.deadlineMs;
    const { term } = await replica.confirmLeadership(deadline);
    return { group: this.group, term };
  }

  nominate(): void {
    const replica = requireOpen(this.replica(), this.group);
    replica.hint({ kind: 'nominate', observedTerm: replica.status?.term ?? (0 as Term) });
  }

  async transferLeadership(to?: string): Promise<void> {
    await handOverLeadership(requireOpen(this.replica(), this.group), to, 'transfer');
  }

  async resign(reason = 'it was asked to resign'): Promise<void> {
    const replica = requireOpen(this.replica(), this.group);
    if (replica.status?.role !== 'leader') return;
    await replica.leadership.release();
    replica.stepDown(reason);
    replica.leadership.readmit();
  }
}

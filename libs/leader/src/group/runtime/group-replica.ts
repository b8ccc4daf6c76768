import type { Input, PersistBatch, RaftStatus, ReplicaId, TraceEvent } from '@quorumkit/raft';
import type { MembershipChange, Proposal } from '@quorumkit/raft/internal';
import { GroupStoppedError, type LeaderRef, NotLeaderError } from '../../primitives/errors/leader-errors.js';
import { sleep } from '../../primitives/clock.js';
import { Candidacy } from '../election/candidacy.js';
import type { GroupMember } from '../../primitives/member.js';
import { Leadership } from '../election/leadership.js';
import { type Reluctance, reluctanceTexts } from '../election/reluctance.js';
import type { GroupConfig } from '../options/parse-group-options.js';
import { Founding } from '../identity/founding.js';
import type { StoreCondition } from '../../log-store/log-store.js';
import { PlacementMonitor } from '../placement/placement-monitor.js';
import type { AppliedState } from '../replicated-log/applied-state.js';
import type { Applier } from '../replicated-log/applier.js';
import { Callers } from '../replicated-log/callers.js';
import type { CommittedFeed } from '../replicated-log/committed-feed.js';
import type { Flights } from '../replicated-log/flights.js';
import type { ReadPoint } from '../replicated-log/read-rounds.js';
import { TimeStamps } from '../replicated-log/time-stamps.js';
import { AppliedLog } from './applied-log.js';
import type { DriverListener, GroupDriver } from './group-driver.js';
import type { ServerSlowness } from './group-engine.js';
import type { GroupExtension } from './group-extension.js';
import { LeadershipTransfer } from './leadership-transfer.js';
import { MemberList } from './member-list.js';
import { obstacleOf, storeObstacles } from './obstacle.js';
import type { Obstacle } from '../../wire/calls/member-status.js';
import type { ReplicaPorts, ReplicaUser } from './replica-ports.js';
import { UnfitStepDown } from './unfit-step-down.js';
import { StatusWatch } from './status-watch.js';
import type { StepDownReason } from './step-down-reason.js';
import { TurnBatch } from './turn-batch.js';

/** The id for a proposal that no caller is waiting for. */
const unawaited = 0;

/**
 * One running member of one group: the driver and all components that depend on it. It does not depend on NestJS and
 * has no networking of its own. `GroupElection` and `GroupLog` expose it to the application.
 */
export class GroupReplica {
  readonly leadership: Leadership;
  /** Notifies listeners of every change to `ElectionState`, except changes of its indexes. */
  readonly changes: StatusWatch;
  readonly timeStamps: TimeStamps;
  readonly placement: PlacementMonitor | undefined;
  private readonly callers: Callers;
  private readonly appliedLog: AppliedLog;
  private readonly leadershipTransfer: LeadershipTransfer;
  private readonly unfitStepDown: UnfitStepDown;
  private readonly candidacy: Candidacy;
  private readonly turn: TurnBatch;
  private readonly memberList: MemberList;
  /** The `bootId` of each other process that also had no log when this one determined that the group was new. */
  beganWith: readonly string[] = [];
  /** @internal Set while this replica gives up its leadership on purpose. */
  leavesFor: StepDownReason | undefined;
  private readonly founding: Founding | undefined;
  private resigning = false;
  private driver: GroupDriver | undefined;
  private raftStatus: RaftStatus | undefined;
  private lostStore = false;
  private failed = false;
  private opened = false;
  private rejection: string | undefined;
  private reluctant: Reluctance | undefined;

  constructor(
    readonly config: GroupConfig,
    readonly ports: ReplicaPorts,
    readonly user: ReplicaUser,
    readonly extension: GroupExtension,
  ) {
    const { clock } = ports;
    this.reluctant = user.reluctance;
    this.changes = new StatusWatch(clock);
    this.timeStamps = new TimeStamps(clock);
    this.turn = new TurnBatch(clock, (proposals) => this.flush(proposals));
    this.callers = new Callers({
      ...config.limits,
      maxUncommittedBytes: config.raft.maxUncommittedBytes,
      now: () => clock.now(),
      notLeader: () => this.notLeader(),
      proposalEnded: (end, durationMs) => user.observer.proposalEnded?.(end, durationMs),
    });
    this.appliedLog = new AppliedLog({
      config,
      ports,
      user,
      extensionState: extension.state,
      callers: this.callers,
      driver: () => this.driver,
      progressed: () => {
        extension.update?.();
        this.candidacy.reconsider();
      },
      failed: (error) => this.fail(error),
    });
    this.leadership = new Leadership(
      config.name,
      user.hooks,
      config.limits.hookTimeoutMs,
      clock,
      {
        changed: () => this.changes.announce(),
        failed: (hook, error) => {
          user.observer.problem?.(`the ${hook} hooks of group ${config.name} failed`, error);
          if (hook === 'elected') this.stepDown('it could not begin to serve');
        },
      },
      user.inContext,
    );
    this.candidacy = new Candidacy(this.leadership, () => this.state.appliedIndex);
    this.leadershipTransfer = new LeadershipTransfer(this);
    this.unfitStepDown = new UnfitStepDown(this, this.leadershipTransfer.fitness);
    this.placement =
      ports.placement &&
      new PlacementMonitor(this, ports.placement, (decision) => {
        if (decision.kind === 'warn') return user.observer.staysPoorlyPlaced?.(decision.why);
        user.observer.poorlyPlaced?.(decision.why);
        this.leadershipTransfer.giveUp(decision);
      });
    this.memberList = new MemberList(config.members);
    this.founding = ports.peerIdentities && new Founding(ports.peerIdentities);
    extension.attach?.(this);
    this.changes.on(() => extension.update?.());
  }

  get state(): AppliedState {
    return this.appliedLog.state;
  }

  get applier(): Applier {
    return this.appliedLog.applier;
  }

  /** Returns a named byte array (see `SnapshotParts`) of a snapshot that this replica may be sending to a member. */
  snapshotPart(name: string): Uint8Array | undefined {
    return this.appliedLog.parts.find(name);
  }

  get feed(): CommittedFeed {
    return this.appliedLog.feed;
  }

  /** This replica's Raft status. It is undefined before `start` and after `stop`. */
  get status(): RaftStatus | undefined {
    return this.driver === undefined ? undefined : this.raftStatus;
  }

  /**
   * True if the replica has stopped permanently after a fatal error. Only a new process can continue as this member.
   */
  get hasFailed(): boolean {
    return this.failed;
  }

  get running(): GroupDriver {
    if (this.driver === undefined) throw new GroupStoppedError(this.config.name);
    return this.driver;
  }

  get flights(): Flights {
    return this.callers.flights;
  }

  /** The size in bytes of the entries that wait for the disk or of those that wait for `apply`, whichever is larger. */
  get backlogBytes(): number {
    return Math.max(this.driver?.unwrittenBytes ?? 0, this.applier.backlogBytes);
  }

  /** True if the replica has opened its log, and either participates in the group or is determining whether it may. */
  get isOpen(): boolean {
    return this.opened && !this.failed;
  }

  /** The members according to the newest configuration in this replica's log. */
  get members(): readonly GroupMember[] {
    return this.memberList.all;
  }

  /** Whether the group is known to have log entries. A member with an empty disk uses it to detect a new group. */
  get history(): 'unknown' | 'none' | 'some' {
    if (!this.isOpen) return 'unknown';
    if (this.driver === undefined) return 'none';
    return this.lostStore || this.driver.status().lastLogIndex > 0 ? 'some' : 'none';
  }

  /** Resolves to the reason why this process should not lead now, or undefined if it is fit. Never rejects. */
  unfitReason(options?: { readonly fresh?: boolean; readonly isPublic?: boolean }): Promise<string | undefined> {
    if (this.reluctant !== undefined) return Promise.resolve(reluctanceTexts[this.reluctant]);
    return this.leadershipTransfer.fitness.unfitReason(options);
  }

  get reluctance(): Reluctance | undefined {
    return this.reluctant;
  }

  /**
   * The term in which this replica leads and has applied all entries of earlier terms, even if it is not serving as
   * leader yet.
   */
  get termLed(): number | undefined {
    return this.driver === undefined ? undefined : this.candidacy.termLed;
  }

  /** Set while PostgreSQL or etcd responds slowly. */
  get slowness(): ServerSlowness | undefined {
    return this.ports.engine.slowness;
  }

  get storeCondition(): StoreCondition {
    return this.leadershipTransfer.storeCondition;
  }

  /**
   * Returns the reason why this member cannot accept writes, or undefined if there is none.
   *
   * @param options - `needsCalls` is false if this process stores all its requests on the server, without a leader.
   */
  obstacle(lagMax?: number, { needsCalls } = { needsCalls: true }): Obstacle | undefined {
    const { hasFailed, storeCondition, status } = this;
    const { serverProblem } = this.ports.engine;
    const lagEntries = (this.driver?.status().commitIndex ?? 0) - this.state.appliedIndex;
    // A process that may lead and knows no leader has not finished starting, or is failing to take over.
    const mayLead = this.reluctant !== 'configured' && !this.unfitStepDown.isUnfit;
    const needsLeader = needsCalls || mayLead;
    const slowness = this.slowness?.description;
    return obstacleOf({ hasFailed, storeCondition, serverProblem, slowness, status, needsLeader, lagEntries }, lagMax);
  }

  /** Called when the log store stops or resumes writing. A leader that cannot write gives up leadership. */
  storeConditionChanged(condition: StoreCondition): void {
    if (condition === this.storeCondition) return;
    this.driver?.holdAppends(condition !== 'writable');
    this.user.observer.storage?.(condition);
    this.leadershipTransfer.conditionChanged(condition);
    this.changes.announce();
  }

  /** Recovers the state from the log, and then joins the group. */
  async start(): Promise<void> {
    await this.ports.engine.open({
      config: this.config,
      observer: this.user.observer,
      listener: this.listener(),
      members: () => this.members,
      isStopped: () => !this.opened,
      opened: () => (this.opened = true),
      parts: this.appliedLog.parts,
      recover: (snapshot, parts) => this.appliedLog.recover(snapshot, parts),
      beganWith: (boots) => (this.beganWith = boots),
      takePart: (driver, { lostStore }) => this.takePart(driver, lostStore),
      failed: (error) => this.fail(error),
    });
    this.changes.announce();
  }

  private takePart(driver: GroupDriver, lostStore: boolean): void {
    this.lostStore = lostStore;
    this.driver = driver;
    this.raftStatus = driver.status();
    this.membersChanged(this.raftStatus);
    if (this.storeCondition !== 'writable') driver.holdAppends(true);
    this.unfitStepDown.begin();
    this.placement?.start();
    this.setReluctance(this.reluctant);
    this.changes.announce();
  }

  /** Allows `@OnElected` methods to run from now on. */
  allowServing(): void {
    if (this.reluctant === 'starting') this.setReluctance(undefined);
    if (this.reluctant === undefined) this.candidacy.admit();
  }

  /** The first step of a shutdown: this replica stops serving as leader, and never serves again. */
  stopServing(): void {
    if (this.reluctant !== 'configured') this.setReluctance('stopping');
    this.candidacy.withdraw();
  }

  private setReluctance(reluctance: Reluctance | undefined): void {
    const { driver } = this;
    this.reluctant = reluctance;
    driver?.setReluctant?.(reluctance !== undefined);
    // A replica that is configured not to lead stops starting elections, but only if the log is in PostgreSQL or etcd.
    // With embedded Raft, it may be the only member whose log is recent enough to win.
    if (reluctance === 'configured' && driver?.setUnfit !== undefined) driver.quiesce();
  }

  /** Stops the replica and rejects all waiting callers. Proposals that were already appended end as indeterminate. */
  async stop(): Promise<void> {
    if (!this.opened) return;
    this.opened = false;
    this.end();
    await this.ports.engine.close();
  }

  /**
   * Stops the replica because it can no longer uphold its guarantees, and calls `onFatal`, which must end the process.
   */
  fail(error: unknown): void {
    if (this.failed) return;
    this.failed = true;
    const reason = error instanceof Error ? error : new Error(String(error));
    this.end();
    this.user.onFatal(reason);
  }

  /** Returns the leader to which callers should be directed. During a leadership transfer, that is the successor. */
  leaderRef(): LeaderRef | undefined {
    const { status } = this;
    if (status?.role === 'leader' && this.storeCondition !== 'writable' && status.transferringTo === undefined)
      return undefined;
    const leader = status?.transferringTo ?? status?.leader;
    const member = this.members.find(({ id }) => id === leader);
    return member === undefined ? undefined : { id: member.id, url: member.url };
  }

  notLeader(): NotLeaderError {
    const slowness = this.slowness?.description;
    const cause = this.ports.engine.serverProblem ?? slowness;
    const options = cause === undefined ? undefined : { cause, slowness };
    return new NotLeaderError(this.config.nodeId, this.leaderRef(), this.status?.term ?? 0, options);
  }

  /** Queues one encoded command. All commands that are queued in one turn of the event loop are appended together. */
  enqueue(id: number, data: Uint8Array): void {
    this.turn.propose({ id, data, isWithdrawn: () => !this.flights.has(id) });
  }

  /** Proposes an entry that the state machine does not receive, and for which no caller waits. */
  appendNoop(data: Uint8Array): void {
    this.driver?.submit({ kind: 'propose', proposals: [{ id: unawaited, data, kind: 'noop' }] });
  }

  /** Proposes a membership change, and resolves when it is committed and this replica has applied it. */
  async changeMembers(change: MembershipChange, deadline: number): Promise<void> {
    if (this.status?.role !== 'leader') throw this.notLeader();
    const flight = this.flights.begin(undefined, deadline, { isInternal: true });
    this.running.submit({ kind: 'changeMembership', id: flight.id, change });
    await flight.outcome;
  }

  /** Resolves when a quorum has confirmed this replica's leadership at some time after the call. */
  confirmLeadership(deadline: number): Promise<ReadPoint> {
    const confirmed = this.callers.reads.request(deadline);
    this.turn.schedule();
    return confirmed;
  }

  /** Resolves when the entry at `index` has been applied. */
  async applied(index: number, deadline: number): Promise<void> {
    if (this.state.appliedIndex >= index) return;
    const applied = this.callers.waits.until(index, deadline);
    this.driver?.deadlineChanged();
    await applied;
  }

  /** Gives up leadership and notifies the most up-to-date follower, so that pending proposals settle soon. */
  stepDown(reason: string, countedAs: StepDownReason = 'resigned'): void {
    if (this.status?.role === 'leader') this.leavesFor = countedAs;
    this.resigning = true;
    this.driver?.submit({ kind: 'stepDown', reason });
    this.resigning = false;
  }

  /**
   * Passes the driver a suggestion from the application or a client: to forget the leader, or to start an election.
   * Returns the reason why the suggestion was ignored, or undefined if it was accepted.
   */
  hint(input: Extract<Input, { kind: 'forgetLeader' | 'nominate' }>): string | undefined {
    this.rejection = undefined;
    if (this.isOpen && this.driver === undefined) return 'it does not know yet whether its group is new';
    if (input.kind === 'nominate' && this.storeCondition !== 'writable') return storeObstacles[this.storeCondition].why;
    this.running.submit(input);
    return this.rejection;
  }

  /** Stops starting elections, but continues to respond to messages. This is the last step before `stop`. */
  quiesce(): void {
    this.driver?.quiesce();
  }

  /** Resolves when no proposal is waiting for its outcome, or at the deadline. */
  async idle(deadline: number): Promise<void> {
    const { clock } = this.ports;
    while (this.flights.size > 0 && clock.now() < deadline) await sleep(clock, 5, deadline);
  }

  private listener(): DriverListener {
    const { observer, inContext } = this.user;
    return {
      inContext,
      accepted: (proposals) => this.callers.accepted(proposals),
      rejected: (proposals) => this.callers.rejected(proposals),
      reads: (results) => this.callers.readsResolved(results),
      restore: (snapshot) => this.appliedLog.restore(snapshot),
      committed: (entries) => this.applier.enqueue(entries),
      status: (status) => this.statusChanged(status),
      trace: (event: TraceEvent) => {
        if (event.kind === 'nominationRefused') this.rejection = event.why;
        observer.trace?.(event);
      },
      persisted: (durationMs: number, batch: PersistBatch) => {
        this.ports.peerIdentities?.own.logged(batch);
        if (batch.snapshot !== undefined) this.appliedLog.snapshotPersisted();
        observer.persisted?.(durationMs, batch);
      },
      fatal: (error) => this.fail(error),
      crowded: () => this.appliedLog.compact(),
      problem: (what, error) => observer.problem?.(what, error),
      settled: () => this.settled(),
      overload: () => this.overload(),
      nextDeadline: () => this.callers.nextDeadline,
    };
  }

  private overload(): string | undefined {
    const { backlogBytesMax } = this.config.limits;
    if (this.backlogBytes < backlogBytesMax) return undefined;
    return `${this.running.unwrittenBytes} bytes are waiting to be written to this member's disk and ${this.applier.backlogBytes} to be applied, so no more are accepted (backlogBytesMax = ${backlogBytesMax})`;
  }

  private flush(proposals: readonly Proposal[]): void {
    if (proposals.length > 0) this.driver?.submit({ kind: 'propose', proposals });
    const round = this.callers.reads.start();
    if (round !== undefined) this.driver?.submit({ kind: 'readIndex', id: round });
  }

  private statusChanged(status: RaftStatus): void {
    const before = this.raftStatus;
    this.raftStatus = status;
    const led = before?.role === 'leader';
    if (status.role === 'leader') this.timeStamps.leads(status.term);
    this.membersChanged(status);
    if (led && (status.role !== 'leader' || status.term !== before.term))
      this.leadershipLost(before.transferringTo, status);
    this.leadershipTransfer.statusChanged(before, status);
    this.user.observer.status?.(status);
    this.candidacy.statusChanged(status);
    this.changes.announce();
  }

  private membersChanged(status: RaftStatus): void {
    if (this.memberList.update(status.members)) this.ports.reach?.(this.members);
  }

  // After a leadership transfer, the successor has every appended entry, so pending proposals get a short time to
  // commit. A partitioned leader cannot learn whether they commit, so it rejects them immediately. Their callers can
  // retry on the new leader with the same idempotency key.
  private leadershipLost(successor: ReplicaId | undefined, status: RaftStatus): void {
    this.reportStepDown(status);
    if (successor !== undefined || this.resigning || status.leader !== undefined)
      this.flights.shorten(this.ports.clock.now() + this.config.limits.handoverGraceMs);
    else this.flights.abandon('leadershipLost', this.leaderRef());
  }

  private reportStepDown({ id, voters }: RaftStatus): void {
    const { leavesFor = 'lost', reluctant } = this;
    const isEligible = reluctant === undefined && voters.includes(id);
    this.leavesFor = undefined;
    this.user.observer.steppedDown?.(isEligible ? leavesFor : reluctant === 'stopping' ? 'shutdown' : 'ineligible');
  }

  private settled(): void {
    const now = this.ports.clock.now();
    this.callers.expire(now);
    this.leadershipTransfer.consider();
    this.unfitStepDown.consider();
    const founding = this.status && this.founding?.consider(this.status, now);
    // Propose the entry that gives the group its id. No caller waits for it, and the id takes effect when applied.
    if (founding !== undefined) this.appendNoop(founding);
  }

  private end(): void {
    this.placement?.stop();
    this.driver?.stop();
    this.driver = undefined;
    this.candidacy.withdraw();
    this.callers.abandon(new GroupStoppedError(this.config.name));
    this.feed.complete();
    this.changes.announce();
  }
}

/** @throws GroupStoppedError if the group has not started, or has stopped. */
export function requireOpen(replica: GroupReplica | undefined, group: string): GroupReplica {
  if (replica?.isOpen !== true) throw new GroupStoppedError(group);
  return replica;
}

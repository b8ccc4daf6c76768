import { randomInt, randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { ReplicaId, Term } from '@quorumkit/raft';
import type { FitnessCheck } from '../../group/election/fitness.js';
import { GroupElection } from '../../group/election/group-election.js';
import { GroupStoppedError, MemberInUseError } from '../../primitives/errors/leader-errors.js';
import type { GroupOptions } from '../../group/options/group-options.js';
import type { MemberOptions } from '../../primitives/member.js';
import { splitMemberUrl } from '../../primitives/member-rules.js';
import { type GroupConfig, parseGroupOptions } from '../../group/options/parse-group-options.js';
import { PeerIdentities } from '../../wire/group-id/peer-identities.js';
import { GroupIdentity } from '../../wire/group-id/group-identity.js';
import { IdentityFile } from '../../group/identity/identity-file.js';
import { GroupJobs, type GroupJobsOptions } from '../../jobs/group-jobs.js';
import { FileLogStore } from '../../log-store/file-log-store.js';
import { nodeFileOps } from '../../log-store/node-file-ops.js';
import type { StoreTrace } from '../../log-store/store-trace.js';
import { GroupMembership } from '../../group/membership/group-membership.js';
import { settledConfigurationOf } from '../../wire/calls/settled-configuration.js';
import { GroupCalls } from '../../group/observing/group-calls.js';
import { LeaderCalls } from '../../group/observing/leader-calls.js';
import { colocatedMember } from '../../group/observing/colocated-member.js';
import { Neighbour } from '../../group/observing/neighbour.js';
import { ObserverEngine } from '../../group/observing/observer-engine.js';
import { partsOf } from '../../group/replicated-log/applied-state.js';
import { DirectReports } from '../../jobs/reports/direct-reports.js';
import { OwnerProbe } from '../../jobs/reports/owner-probe.js';
import type { ReportChannel } from '../../jobs/reports/report-channel.js';
import { StoredReports } from '../../jobs/reports/stored-reports.js';
import { GroupLog } from '../../group/replicated-log/group-log.js';
import { commandsOf } from '../../group/replicated-log/later-command.js';
import { type Clock, SystemClock } from '../../primitives/clock.js';
import { GroupReplica } from '../../group/runtime/group-replica.js';
import { notBegun } from '../../group/runtime/obstacle.js';
import type { Obstacle } from '../../wire/calls/member-status.js';
import type { ReplicaObserver } from '../../group/runtime/replica-observer.js';
import type { ReplicaPorts, ReplicaUser } from '../../group/runtime/replica-ports.js';
import { SharedLogReplica } from '../../engines/shared-log/shared-log-replica.js';
import { HttpPeerTransport } from '../../wire/transport/http-peer-transport.js';
import { MemberRejections } from '../../wire/transport/member-rejections.js';
import { encodeExport } from '../../engines/moving/exported-state.js';
import { peerStreamSecret } from '../../wire/transport/peer-stream.js';
import { isColocated, processSocketOf } from '../http/process-socket.js';
import { catchUpAtStart } from './catch-up-at-start.js';
import { GroupShutdown } from './group-shutdown.js';
import { MemberQueries } from './member-queries.js';
import { clusterWorkerProblem } from './cluster-worker.js';
import type { ReplicaFitness, ReplicaStatus } from './replica-status.js';
import { withRestoreAdvice } from './restore-advice.js';

/**
 * One group as hosted by this process. It is created, started and stopped together with the application. Get it from
 * `LeaderGroups`, for example to read its `status()` or to call `exportState()`.
 */
export class HostedGroup {
  /** The group's `Election`, which `@InjectElection` also provides. */
  readonly election: GroupElection;
  /** The group's `ReplicatedLog`, which `@InjectReplicatedLog` also provides. */
  readonly log: GroupLog<unknown, unknown>;
  /** The group's `Membership`, which `@InjectMembership` also provides. */
  readonly membership: GroupMembership;
  /** The group's jobs, for use within this package. Applications use `LeaderJobs`. */
  readonly jobs: GroupJobs;
  /** A random id that identifies this run of the process. It changes with every restart. */
  readonly bootId = randomUUID();
  readonly clock: Clock;
  /** Whether the application has no HTTP server of its own. It must be set before `start` is called. */
  isStandalone = false;
  /** The HTTP transport to the other members. It is undefined if the options supply a custom transport. */
  http: HttpPeerTransport | undefined;
  /**
   * Tracks the group ids of this member and its peers. It is undefined if the options supply a custom transport, which
   * does not exchange group ids.
   */
  peerIdentities: PeerIdentities | undefined;
  private sharedLog: SharedLogReplica | undefined;
  private folder: IdentityFile | undefined;
  /** Tracks the members whose URL is served by something else, such as an unrelated server. */
  readonly refusals: MemberRejections;
  private readonly seed = randomInt(2 ** 47);
  private readonly memberQueries: MemberQueries;
  private parsed: GroupConfig;
  private observer: ReplicaObserver | undefined;
  private current: GroupReplica | undefined;
  private readonly shutdown = new GroupShutdown(this);
  private readonly probe: OwnerProbe;
  private isCommand: boolean;
  private neighbour: Neighbour | undefined;
  private readonly calls: GroupCalls;
  private readonly leaderCalls: LeaderCalls;

  constructor(
    private options: GroupOptions & { readonly observer?: boolean },
    jobOptions?: GroupJobsOptions,
  ) {
    this.parsed = parseGroupOptions(options, this.seed);
    this.clock = this.config.ports.clock ?? new SystemClock();
    const { name, nodeId } = this.config;
    this.election = new GroupElection(() => this.current, name, nodeId);
    this.calls = new GroupCalls(name, this.config.auth);
    this.leaderCalls = new LeaderCalls(this.calls);
    this.probe = new OwnerProbe(this.calls, { id: nodeId, ownsUrl: this.config.sharedLog === undefined });
    this.isCommand = options.observer === true;
    this.log = new GroupLog(
      () => this.current,
      name,
      () => (this.isObserver ? this.leaderCalls : undefined),
    );
    this.membership = new GroupMembership(() => this.current, name);
    this.jobs = new GroupJobs(() => this.current, name, this.election, jobOptions);
    this.refusals = new MemberRejections(
      () => this.clock.now(),
      (rejection) => this.observer?.memberRejects?.(rejection),
    );
    this.memberQueries = new MemberQueries(name, this.config.auth, () => this.peerIdentities, this.refusals);
  }

  /** @deprecated Use `peerIdentities`. */
  get acquaintances(): PeerIdentities | undefined {
    return this.peerIdentities;
  }

  get config(): GroupConfig {
    return this.parsed;
  }

  /**
   * Sets the application's base path, and must be called before `start`. All members run the same application, so the
   * path is appended to every member URL that has no path.
   */
  servedBelow(path: string): void {
    if (path === '') return;
    const below = (member: MemberOptions): MemberOptions =>
      splitMemberUrl(member.url).path === '' ? { ...member, url: member.url.replace(/\/$/, '') + path } : member;
    const { members, joining } = this.options;
    this.parsed = parseGroupOptions(
      { ...this.options, members: members.map(below), ...(joining && { joining: below(joining) }) },
      this.seed,
    );
  }

  /**
   * Declares that the application uses the group for nothing but jobs, which lets the engine choose a longer lease. It
   * must be called before `servedBelow` and `start`.
   */
  usedOnlyForJobs({ hasJobs }: { readonly hasJobs: boolean }): void {
    const engine = this.config.sharedLog?.forJobs;
    // A process without jobs that may lead evidently wants leader election, so it keeps the shorter default lease.
    if (engine === undefined || (!hasJobs && this.options.lead !== false)) return;
    this.options = { ...this.options, engine };
    this.parsed = parseGroupOptions(this.options, this.seed);
  }

  /** The leader's `bootId` if it shares this process's URL, as cluster workers on one port do, or else undefined. */
  get leaderBehindOwnUrl(): string | undefined {
    const leader = this.sharedLog?.leader;
    return leader?.url === this.config.self.url ? leader.bootId : undefined;
  }

  /**
   * Returns the path of the leader's IPC socket if the leader is another process on this machine with the same URL, as
   * with cluster workers on one port. Unlike the URL, the socket reaches only the leader. It does not use TLS.
   */
  async leaderSocket(): Promise<string | undefined> {
    const bootId = this.leaderBehindOwnUrl;
    if (bootId === undefined || bootId === this.bootId) return undefined;
    return (await isColocated(bootId)) ? processSocketOf(bootId) : undefined;
  }

  /** Whether a failover of the database that stores the log could lose acknowledged writes; undefined if unknown. */
  get serverRisksLoss(): boolean | undefined {
    return this.sharedLog?.risksLoss;
  }

  get replica(): GroupReplica | undefined {
    return this.current;
  }

  /**
   * Whether this process is an observer, such as a script that runs alongside the members. An observer never leads and
   * receives no calls.
   */
  get isObserver(): boolean {
    return this.isCommand || this.neighbour?.leadsInstead === true;
  }

  /**
   * Returns the built-in checks that, like the application's `@FitToLead` methods, can keep this process from leading.
   * They fail for an observer (a non-member, such as a script). Only PostgreSQL and etcd need them, because with
   * embedded Raft an observer does not take part in elections.
   */
  objections(): readonly FitnessCheck[] {
    if (this.config.sharedLog === undefined) return [];
    if (this.isCommand)
      return [{ name: 'the check that neither the observer option nor LEADER_OBSERVER is set', run: () => false }];
    if (!this.isStandalone) return [];
    this.neighbour = new Neighbour(() => this.current, this.calls);
    return [this.neighbour];
  }

  async start(given: ReplicaUser): Promise<void> {
    const { config, clock, bootId } = this;
    const reluctance = this.options.lead === false ? 'configured' : given.reluctance;
    const user: ReplicaUser = { ...given, reluctance };
    this.observer = user.observer;
    if (config.sharedLog !== undefined) {
      const settings = {
        engine: config.sharedLog,
        clock,
        bootId,
        acceptedSecrets: this.acceptedSecrets,
        isObserver: this.isCommand,
      };
      this.sharedLog = new SharedLogReplica(
        { ...settings, sighted: (...found) => this.probe.sighted(...found) },
        config.name,
      );
      await this.run(config, { clock, engine: this.sharedLog }, user);
      await this.neighbour?.run();
    } else {
      const mayBeCommand = this.isStandalone && config.ports.logStore === undefined;
      const colocated = mayBeCommand ? await colocatedMember(config, this.calls) : undefined;
      if (colocated !== undefined) this.servedBelow(splitMemberUrl(colocated).path);
      this.isCommand ||= colocated !== undefined;
      await (this.isCommand ? this.observe(user) : this.startOnRaft(user)).catch((error: unknown) => {
        const rejection = clusterWorkerProblem(error);
        if (rejection !== undefined) user.observer.problem?.(rejection, error);
        throw error;
      });
    }
    if (this.canCatchUp) await catchUpAtStart(this.current as GroupReplica, this.log, this.sharedLog);
  }

  /**
   * Hashes of the authentication secrets that this process accepts, to compare with the group's secret. Undefined skips
   * the comparison, as for `replaceSecret` and for an observer (a non-member), which can never take over the group.
   */
  private get acceptedSecrets(): readonly string[] | undefined {
    const { auth } = this.config;
    if (this.isCommand || this.options.replaceSecret === true) return undefined;
    return auth === 'none' ? [] : auth.fingerprints;
  }

  private async observe(user: ReplicaUser): Promise<void> {
    const { config, clock } = this;
    // An observer (a process that uses the group without being a member) stores no log, so it needs no snapshots.
    const limits = { ...config.limits, snapshotEveryEntries: 0, snapshotEveryBytes: 0 };
    const engine = new ObserverEngine(this.calls, clock, config.self);
    await this.run({ ...config, nodeId: `${config.nodeId}-observer`, limits }, { clock, engine }, user);
  }

  /**
   * Whether startup can wait for this process to catch up with the log without deadlocking. It would deadlock if
   * catching up needs other members, which can connect only after startup, or a test clock that is advanced later.
   */
  private get canCatchUp(): boolean {
    const { sharedLog, members, isJoining, ports } = this.config;
    const isAlone = sharedLog !== undefined || (members.length === 1 && !isJoining);
    return this.isObserver || (this.isStandalone && isAlone && ports.clock === undefined);
  }

  private async startOnRaft(user: ReplicaUser): Promise<void> {
    const { config, clock } = this;
    const { name, nodeId, members, auth, dataDir, ports } = config;
    const { observer } = user;
    this.folder = ports.logStore === undefined ? new IdentityFile(nodeFileOps, dataDir, name) : undefined;
    const stored = await this.folder?.read(nodeId);
    const onSettled = (groupId: string): void => {
      observer.groupFounded?.(groupId);
      this.storeIdentity(observer, identity);
    };
    const identity = new GroupIdentity(stored?.groupId, onSettled, stored?.origin);
    const peerIdentities = new PeerIdentities(
      identity,
      config.self.url,
      () => clock.now(),
      (found) => observer.otherGroup?.(found),
      members.length,
    );
    this.peerIdentities = ports.transport === undefined ? peerIdentities : undefined;
    this.http =
      ports.transport === undefined
        ? new HttpPeerTransport({
            group: name,
            self: nodeId,
            members,
            auth,
            streamSecret: peerStreamSecret(auth, name),
            clock,
            bootId: this.bootId,
            peerIdentities,
            refusals: this.refusals,
            onSecondProcess: (found) => user.observer.secondProcess?.(found),
            controlTimeoutMs: config.raft.electionTimeoutMaxMs,
          })
        : undefined;
    if (this.http !== undefined) await this.rejectSecondProcess();
    const transport = ports.transport ?? (this.http as HttpPeerTransport);
    const { decorate } = ports;
    const files = decorate?.files?.(nodeFileOps);
    const onTrace = (event: StoreTrace): void => {
      if (event.kind === 'setAside')
        user.observer.storeLost?.(`it was damaged and is kept in ${join(dataDir, event.folder)}: ${event.why}`);
    };
    const onDamage = config.onDamage === 'refetch' ? 'setAside' : 'refuse';
    const store =
      ports.logStore ??
      new FileLogStore({
        onDamage,
        trace: onTrace,
        dataDir,
        groupName: name,
        partsOf,
        ...(files && { files }),
        onFailure: (error) => this.current?.fail(error),
        onCondition: (condition) => this.current?.storeConditionChanged(condition),
      });
    const { http } = this;
    await this.run(
      config,
      {
        clock,
        store: decorate?.store?.(store) ?? store,
        transport: decorate?.transport?.(transport) ?? transport,
        bootId: this.bootId,
        ...(http && {
          peerIdentities,
          queryHistory: (member) => this.memberQueries.queryHistory(member),
          queryFitness: (member, needs) => this.memberQueries.isFit(member, 2 * config.limits.fitnessTimeoutMs, needs),
          reach: (members) => http.reach(members),
          fetchPart: (member, name) => this.memberQueries.snapshotPart(member, name),
        }),
      },
      user,
    );
    this.storeIdentity(observer, identity);
  }

  private async run(config: GroupConfig, ports: ReplicaPorts, user: ReplicaUser): Promise<void> {
    const { bootId, probe } = this;
    const hasReports = !this.isCommand && (this.sharedLog ?? this.http) !== undefined;
    const openReports = hasReports ? (replica: GroupReplica) => this.reportChannelOf(replica) : undefined;
    const extension = this.jobs.extension({ bootId, probe, openReports, server: this.sharedLog });
    const replica = new GroupReplica(config, ports, user, extension);
    this.current = replica;
    replica.changes.on(() => this.election.announce());
    await replica.start().catch((error: unknown) => {
      throw withRestoreAdvice(error, this.config);
    });
  }

  private reportChannelOf(replica: GroupReplica): ReportChannel {
    const { sharedLog: engine, name: group } = this.config;
    if (engine === undefined) return new DirectReports(replica, this.calls);
    return new StoredReports({ engine, group, clock: this.clock }, (report) => this.jobs.received(report));
  }

  // Saves this member's ids to its data folder without waiting. The log store also reports a disk that rejects writes.
  private storeIdentity(observer: ReplicaObserver, { id, isSettled, origin }: GroupIdentity): void {
    const groupId = isSettled ? id : undefined;
    this.folder
      ?.write({ member: this.config.nodeId, origin, groupId, bootId: this.bootId, url: this.config.self.url })
      .catch((error: unknown) =>
        observer.problem?.('the identity of this member could not be written to its folder', error),
      );
  }

  /**
   * Prepares the group for a shutdown: transfers leadership to another member and completes the operations that callers
   * are waiting for. Only the first call has an effect.
   *
   * NestJS's shutdown calls this method automatically. Call it earlier if the application drains its work in a custom
   * order.
   *
   * @param report - Receives a description and the error of each step that fails.
   */
  handOver(report: (what: string, error: unknown) => void): Promise<void> {
    return this.shutdown.handOver(report);
  }

  /**
   * Registers a task that `handOver` awaits before it transfers leadership, for another package whose final calls need
   * a leader. No timeout applies, so `work` must finish by itself.
   */
  beforeHandOver(work: () => Promise<void>): void {
    this.shutdown.before.push(work);
  }

  /**
   * Registers a function that `handOver` awaits after leadership has moved, so that running jobs can finish. No timeout
   * applies, so `finished` must resolve by itself.
   */
  afterHandOver(finished: () => Promise<void>): void {
    this.shutdown.after.push(finished);
  }

  async stop(): Promise<void> {
    await this.current?.stop();
    await this.current?.extension.close?.();
    await this.folder?.idle();
    await this.memberQueries.close();
    await this.calls.close();
  }

  /** Returns this replica's current status, which is also the response to `GET /leader/status`. */
  status(): ReplicaStatus {
    const state = this.election.state();
    const { leader, leaderUrl } = state;
    const age = this.current?.status === undefined ? Infinity : this.current.running.leaderContactAgeMs();
    return {
      group: state.group,
      id: state.id,
      priority: this.config.self.priority,
      term: state.term,
      role: state.role,
      leader: leader === undefined || leaderUrl === undefined ? null : { id: leader, url: leaderUrl },
      inOffice: state.inOffice,
      firstLogIndex: this.current?.status === undefined ? 1 : this.current.running.status().firstLogIndex,
      lastLogIndex: state.lastLogIndex,
      lastLogTerm: state.lastLogTerm,
      commitIndex: state.commitIndex,
      appliedIndex: state.appliedIndex,
      bootId: this.bootId,
      leaderContactAgeMs: Number.isFinite(age) ? Math.round(age) : null,
      storage: this.current?.storeCondition ?? 'writable',
      obstacle: this.obstacle() ?? null,
      history: this.current?.history ?? 'unknown',
      beganWith: this.current?.beganWith ?? [],
      groupId: this.peerIdentities?.own.isSettled === true ? (this.peerIdentities.own.id ?? null) : null,
      sharesLog: this.config.sharedLog !== undefined,
      digest: this.current?.state.digest() ?? null,
      commands: this.commands,
      commandsNeeded: this.commandsNeeded,
      standalone: this.isStandalone,
      // Omit the member list on PostgreSQL and etcd, where no process knows all members and no client needs the list.
      configuration:
        this.current?.status === undefined || this.config.sharedLog !== undefined
          ? null
          : settledConfigurationOf(this.current.running.status()),
    };
  }

  /**
   * Returns the condition that prevents this replica from accepting writes, or undefined if there is none.
   *
   * @param lagMax - How many committed entries may be waiting to be applied. Default: 1000.
   */
  obstacle(lagMax?: number): Obstacle | undefined {
    return this.current === undefined ? notBegun : this.current.obstacle(lagMax);
  }

  /**
   * Exports all state that this member has applied. `foundGroup` can start another group from the export, even on
   * another engine.
   *
   * The export lacks writes that were acknowledged but have not been applied on this member yet. Call this method on
   * the serving leader while the group receives no writes.
   *
   * @throws `GroupStoppedError` if the group is not running.
   */
  exportState(): Uint8Array {
    const { current, config } = this;
    if (current?.isOpen !== true) throw new GroupStoppedError(config.name);
    const { state, running } = current;
    const head = { group: config.name, index: state.appliedIndex, term: running.status().term };
    return encodeExport({ ...head, data: state.snapshot() });
  }

  /**
   * Returns the highest command version (`StateMachine.commands`) that every member can apply, or 0 while any member
   * does not respond. If a server stores the group's log, only the members listed in the options are queried. The
   * promise never rejects.
   */
  async commandsOfAll(): Promise<number> {
    return Math.min(this.commands, ...(await this.commandsOfOthers()).map(({ commands = 0 }) => commands));
  }

  /**
   * Returns the command version that each of the other members reports it can apply. The version is undefined for a
   * member that does not respond. The promise never rejects.
   */
  commandsOfOthers(): Promise<readonly { readonly id: string; readonly commands: number | undefined }[]> {
    const { self, members, sharedLog } = this.config;
    const all = sharedLog === undefined ? (this.current?.members ?? members) : members;
    const others = all.filter(({ id }) => id !== self.id);
    return Promise.all(
      others.map(async (member) => ({ id: member.id, commands: await this.memberQueries.commandsOf(member) })),
    );
  }

  /**
   * The highest command version that any command applied on this member has required (`ProposeOptions.needs`). Members
   * that support only a lower version have stopped.
   */
  get commandsNeeded(): number {
    return this.current?.state.commandsNeeded ?? 0;
  }

  private get commands(): number {
    return this.current === undefined ? 0 : commandsOf(this.current.user.stateMachine);
  }

  /** Runs this replica's fitness checks and returns the response to `GET /leader/fitness`. */
  async fitness(): Promise<ReplicaFitness> {
    const { current } = this;
    if (current?.isOpen !== true) throw new GroupStoppedError(this.config.name);
    const unfitReason = await current.unfitReason();
    const { name: group, nodeId: id } = this.config;
    const jobs = !this.jobs.hasJobsOfLeader && { hasJobs: false as const };
    return { group, id, fit: unfitReason === undefined, why: unfitReason ?? null, ...jobs };
  }

  /** Handles a request that `nominee` start an election. Returns why it was rejected, or undefined if accepted. */
  nominated(nomination: { readonly observedTerm: number; readonly nominee: string }): string | undefined {
    const { current } = this;
    if (current?.isOpen !== true) throw new GroupStoppedError(this.config.name);
    const observedTerm = nomination.observedTerm as Term;
    return current.hint({
      kind: (nomination.nominee as ReplicaId) === this.config.nodeId ? 'nominate' : 'forgetLeader',
      observedTerm,
    });
  }

  /**
   * Throws if another process already runs as this member. This process is not listening yet, so any response from its
   * address comes from another process.
   *
   * The check is best effort. It misses a process that is paused or starts at the same moment. In that case, the other
   * members receive messages from both processes and log an error.
   */
  private async rejectSecondProcess(): Promise<void> {
    const { name, self } = this.config;
    const boot = await this.memberQueries.processAt(self);
    if (boot !== undefined && boot !== this.bootId) throw new MemberInUseError(name, self.id, self.url, boot);
  }
}

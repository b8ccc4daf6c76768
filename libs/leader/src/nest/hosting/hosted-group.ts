import { randomBytes, randomInt, randomUUID } from 'node:crypto';
import type { ReplicaId, Term } from '@quorumkit/raft';
import { encodeExport } from '../../engines/moving/exported-state.js';
import type { GroupCensus } from '../../engines/shared-log/group-census.js';
import { OtherApplicationError } from '../../engines/shared-log/group-owner.js';
import { LostWritesError } from '../../engines/shared-log/lost-writes-error.js';
import { GroupElection } from '../../group/election/group-election.js';
import { GroupMembership } from '../../group/membership/group-membership.js';
import { ColocatedApplicationCheck } from '../../group/observing/colocated-application-check.js';
import { GroupCalls } from '../../group/observing/group-calls.js';
import { LeaderCalls } from '../../group/observing/leader-calls.js';
import type { GroupConfig } from '../../group/options/parse-group-options.js';
import { GroupLog } from '../../group/replicated-log/group-log.js';
import { commandsOf } from '../../group/replicated-log/later-command.js';
import { type GroupReplica, requireOpen } from '../../group/runtime/group-replica.js';
import { notBegun } from '../../group/runtime/obstacle.js';
import type { ReplicaUser } from '../../group/runtime/replica-ports.js';
import { GroupJobs } from '../../jobs/group-jobs.js';
import type { GroupJobsOptions } from '../../jobs/job-links.js';
import { type Clock, SystemClock } from '../../primitives/clock.js';
import { outsideTrace } from '../../primitives/tracing.js';
import type { Obstacle } from '../../wire/calls/member-status.js';
import type { PeerIdentities } from '../../wire/group-id/peer-identities.js';
import { tokensOf } from '../../wire/signing/call-tokens.js';
import { isSharedSecret } from '../../wire/signing/shared-secret.js';
import type { AuthLookup, CallerAuth } from '../../wire/signing/signature.js';
import type { HttpPeerTransport } from '../../wire/transport/http-peer-transport.js';
import { MemberRejections } from '../../wire/transport/member-rejections.js';
import { isColocated, processSocketOf } from '../http/process-socket.js';
import { type AssembledGroup, type GroupParts, type GroupTraits, assembleGroup, traitsOf } from './assemble-group.js';
import { catchUpAtStart } from './catch-up-at-start.js';
import { clusterWorkerProblem } from './cluster-worker.js';
import { type GroupDeclaration, configOf } from './group-declaration.js';
import { GroupShutdown } from './group-shutdown.js';
import { delaysOf } from './member-delays.js';
import { MemberQueries } from './member-queries.js';
import type { ReplicaFitness, ReplicaStatus } from './replica-status.js';
import { withRestoreAdvice } from './restore-advice.js';
import { isServerOptional, waitForStart } from './server-waits.js';

/** For this long after a group's start, its refusal ends the process. A later exit could hit a finished deployment. */
const refusalEndsProcessMs = 10_000;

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
  /** @internal Applications use `LeaderJobs`. */
  readonly jobs: GroupJobs;
  /** A random id that identifies this run of the process. It changes with every restart. */
  bootId = randomUUID();
  readonly clock: Clock;
  /** @internal Whether the application has no HTTP server of its own. */
  isStandalone = false;
  /** @internal Whether a state machine, a leader-only route or another package makes other processes call this one. */
  hasCallers = false;
  /** @internal The transport to the other members. Only embedded Raft without a custom transport has it. */
  http: HttpPeerTransport | undefined;
  /** @internal Tracks the group ids of this member and its peers. It is defined with `http` or `census`. */
  peerIdentities: PeerIdentities | undefined;
  /** @internal Tracks the members whose URL is served by something else, such as an unrelated server. */
  readonly refusals: MemberRejections;
  /** @internal Resolves when the part of `start` that the application did not wait for has ended. */
  backgroundStart: Promise<unknown> = Promise.resolve();
  /** @internal Authenticates this process's calls to other members. */
  readonly callerAuth: CallerAuth;
  /** @internal The tokens that other members send to this process in place of the secret. */
  readonly tokens: readonly string[];
  /** @internal In a group without a secret, the tokens that admit `GET /leader/status` and nothing else. */
  readonly probeTokens: readonly string[];
  private readonly parts: GroupParts;
  private readonly shutdown = new GroupShutdown(this, () => isServerOptional(this.declared));
  private declared: GroupDeclaration;
  private parsed: GroupConfig;
  private assembled: AssembledGroup | undefined;
  private restarting: Promise<void> | undefined;
  private isStarting = true;
  private startedAt = 0;
  private isStopped = false;
  private hasWarnedOfMembers = false;

  /** @internal */
  constructor(options: GroupDeclaration['options'], jobOptions?: GroupJobsOptions) {
    this.declared = { options, seed: randomInt(2 ** 47), isStandalone: false, basePath: '' };
    this.parsed = configOf(this.declared);
    const { name, nodeId, auth, ports, sharedLog } = this.config;
    const hasCallId = sharedLog !== undefined && (auth === 'none' || isSharedSecret(auth));
    const callId = hasCallId ? randomBytes(16).toString('base64url') : undefined;
    const tokens = callId === undefined ? [] : tokensOf(auth, callId);
    [this.tokens, this.probeTokens] = auth === 'none' ? [[], tokens] : [tokens, []];
    this.callerAuth = callId === undefined ? auth : (...call) => this.credentialsFor(...call);
    const replica = (): GroupReplica | undefined => this.replica;
    const calls = new GroupCalls(name, this.callerAuth);
    const leaderCalls = new LeaderCalls(calls);
    this.clock = ports.clock ?? new SystemClock();
    this.election = new GroupElection(replica, name, nodeId);
    this.log = new GroupLog(replica, name, () => (this.isObserver ? leaderCalls : undefined));
    this.membership = new GroupMembership(replica, name);
    this.jobs = new GroupJobs(replica, name, this.election, jobOptions);
    this.refusals = new MemberRejections(
      () => this.clock.now(),
      (rejection) => this.replica?.user.observer?.memberRejects?.(rejection),
    );
    this.parts = {
      clock: this.clock,
      bootId: this.bootId,
      callId,
      callerAuth: this.callerAuth,
      jobs: this.jobs,
      calls,
      queries: new MemberQueries(name, this.callerAuth, () => this.peerIdentities, this.refusals),
      rejections: this.refusals,
      applicationCheck: new ColocatedApplicationCheck(replica, calls),
      isStarting: () => this.isStarting || this.clock.now() - this.startedAt <= refusalEndsProcessMs,
    };
  }

  get config(): GroupConfig {
    return this.parsed;
  }

  /** @internal */
  get traits(): GroupTraits {
    return traitsOf(this.config);
  }

  /** @internal Whether the group needs calls between processes. Otherwise, it works through its server alone. */
  get needsCalls(): boolean {
    return this.hasCallers || this.traits.membersCallEachOther;
  }

  /** @internal The leader's `bootId` if it shares this process's URL, as cluster workers on one port do. */
  get leaderBehindOwnUrl(): string | undefined {
    const leader = this.assembled?.server?.leader;
    return leader?.url === this.config.self.url ? leader.bootId : undefined;
  }

  /**
   * @internal Returns the path of the leader's IPC socket if the leader is another process on this machine with the
   * same URL. Unlike the URL, the socket reaches only the leader. It does not use TLS.
   */
  async leaderSocket(): Promise<string | undefined> {
    const bootId = this.leaderBehindOwnUrl;
    if (bootId === undefined || bootId === this.bootId) return undefined;
    return (await isColocated(bootId)) ? processSocketOf(bootId) : undefined;
  }

  /** Whether a failover of the database that stores the log could lose acknowledged writes; undefined if unknown. */
  get serverRisksLoss(): boolean | undefined {
    return this.assembled?.server?.risksLoss;
  }

  /** @internal */
  get census(): GroupCensus | undefined {
    return this.assembled?.census;
  }

  /** @internal */
  get replica(): GroupReplica | undefined {
    return this.assembled?.replica;
  }

  /**
   * Whether this process is an observer, such as a script that runs alongside the members. An observer never leads and
   * receives no calls.
   */
  get isObserver(): boolean {
    return this.assembled?.isObserver() ?? this.declared.options.observer === true;
  }

  /** @internal Assembles the group from what the application declares, and starts it. */
  async start(user: ReplicaUser, declared: Partial<GroupDeclaration> = {}): Promise<void> {
    this.declare(declared);
    this.startedAt = this.clock.now();
    const starting = this.assembleAndCatchUp(user);
    if (!isServerOptional(this.declared)) await starting;
    else await waitForStart(starting, (error) => this.shutdown.hasBegun || user.onFatal(error));
    this.isStarting = false;
    this.backgroundStart = Promise.allSettled([starting]);
  }

  private async assembleAndCatchUp(user: ReplicaUser): Promise<void> {
    const group = await this.assemble(user);
    // Waiting would deadlock if it needs other members, or a test clock that is advanced only after startup.
    const canWait = !group.needsPeers && group.config.ports.clock === undefined;
    if (!this.isObserver && !(this.isStandalone && canWait)) return;
    await catchUpAtStart(group.replica, this.log, group.server).catch((error: unknown) => {
      // A restart has already logged why this replica could not catch up.
      if (this.restarting === undefined) throw error;
    });
  }

  private async assemble(user: ReplicaUser, earlierFailure?: Error): Promise<AssembledGroup> {
    const reluctance = this.declared.options.lead === false ? 'configured' : user.reluctance;
    const onFatal = (error: Error): void => {
      if (error instanceof OtherApplicationError) return user.onFatal(error);
      const survivesLoss = error instanceof LostWritesError && this.declared.onlyJobs !== undefined;
      if (!survivesLoss && !isServerOptional(this.declared)) return user.onFatal(error);
      if (survivesLoss)
        user.observer.problem?.(
          'this member restarts within the process, and may repeat a job or a fencing token',
          error,
        );
      this.restarting = this.restart(group.replica, user, error).catch((cause: unknown) =>
        user.onFatal(cause as Error),
      );
    };
    const group = await assembleGroup(this.declared, this.parts, { ...user, reluctance, onFatal });
    if (earlierFailure !== undefined) group.server?.replaces(earlierFailure);
    this.assembled = group;
    this.parsed = group.config;
    this.http = group.http;
    this.peerIdentities = group.peerIdentities;
    const { inContext = outsideTrace } = user;
    group.replica.changes.on(() => inContext(() => this.election.announce()));
    await group.start().catch((error: unknown) => {
      const problem = clusterWorkerProblem(error);
      if (problem !== undefined) user.observer.problem?.(problem, error);
      throw withRestoreAdvice(error, group.config);
    });
    return group;
  }

  /**
   * Replaces a replica whose server has lost or damaged its data. A group that only runs jobs has no state in the
   * application, so the process need not exit. Its running attempts continue, and need a replica for their outcomes
   * even in a shutdown.
   */
  private async restart(failed: GroupReplica, user: ReplicaUser, failure: Error): Promise<void> {
    const ended = Promise.allSettled([failed.leadership.release(), failed.stop(), failed.extension.close?.()]);
    if (this.isStopped) return void (await ended);
    const hadStarted = failed.reluctance !== 'starting';
    await this.assemble({ ...user, reluctance: this.shutdown.hasBegun ? 'stopping' : 'starting' }, failure);
    await ended;
    if (hadStarted && !this.shutdown.hasBegun) this.replica?.allowServing();
    this.jobs.review();
  }

  /** Until the group's log has been read, nothing shows who may receive what. */
  private async credentialsFor(...call: Parameters<AuthLookup>): ReturnType<AuthLookup> {
    const { server, credentials } = this.assembled ?? {};
    return server?.indexAtOpen !== undefined && credentials !== undefined ? credentials(...call) : 'none';
  }

  private declare(declared: Partial<GroupDeclaration>): void {
    this.isStandalone = declared.isStandalone ?? this.isStandalone;
    this.declared = { ...this.declared, ...declared, isStandalone: this.isStandalone };
    this.parsed = configOf(this.declared);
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
   * @internal Registers a function that `handOver` awaits after leadership has moved, so that running jobs can finish.
   * No timeout applies, so `finished` must resolve by itself.
   */
  afterHandOver(finished: () => Promise<void>): void {
    this.shutdown.after.push(finished);
  }

  /** @internal */
  async stop(): Promise<void> {
    this.isStopped = true;
    await this.restarting;
    await this.replica?.stop();
    await this.replica?.extension.close?.();
    await this.assembled?.identityFile?.idle();
    await this.parts.queries.close();
    await this.parts.calls.close();
  }

  /** Returns this replica's current status, which is also the response to `GET /leader/status`. */
  status(): ReplicaStatus {
    const state = this.election.state();
    const { leader, leaderUrl } = state;
    const age = this.replica?.status === undefined ? Infinity : this.replica.running.leaderContactAgeMs();
    return {
      group: state.group,
      id: state.id,
      priority: this.config.self.priority,
      term: state.term,
      role: state.role,
      leader: leader === undefined || leaderUrl === undefined ? null : { id: leader, url: leaderUrl },
      inOffice: state.serving,
      firstLogIndex: this.replica?.status === undefined ? 1 : this.replica.running.status().firstLogIndex,
      lastLogIndex: state.lastLogIndex,
      lastLogTerm: state.lastLogTerm,
      commitIndex: state.commitIndex,
      appliedIndex: state.appliedIndex,
      bootId: this.bootId,
      leaderContactAgeMs: Number.isFinite(age) ? Math.round(age) : null,
      ...(state.role === 'leader' && this.http && { roundTripsMs: this.http.roundTripsMs() }),
      ...delaysOf(this.replica),
      storage: this.replica?.storeCondition ?? 'writable',
      obstacle: this.obstacle() ?? null,
      history: this.replica?.history ?? 'unknown',
      beganWith: this.replica?.beganWith ?? [],
      groupId: this.peerIdentities?.own.isSettled === true ? (this.peerIdentities.own.id ?? null) : null,
      ...(this.peerIdentities?.own.origin !== undefined && { origin: this.peerIdentities.own.origin }),
      sharesLog: this.traits.server !== undefined,
      digest: this.replica?.state.digest() ?? null,
      commands: this.commands,
      commandsNeeded: this.commandsNeeded,
      standalone: this.isStandalone,
      configuration: this.assembled?.configuration() ?? null,
    };
  }

  /**
   * Returns the condition that prevents this replica from accepting writes, or undefined if there is none.
   *
   * @param lagMax - How many committed entries may be waiting to be applied. Default: 1000.
   */
  obstacle(lagMax?: number): Obstacle | undefined {
    return this.replica === undefined ? notBegun : this.replica.obstacle(lagMax, { needsCalls: this.needsCalls });
  }

  /**
   * Exports all state that this member has applied. `foundGroup` can start another group from the export, even on
   * another engine.
   *
   * The export lacks writes that were acknowledged but have not been applied on this member yet. Call this method on
   * the serving leader while the group receives no writes. On PostgreSQL, first await `LeaderJobs.list`, which has the
   * leader apply the latest schedules.
   *
   * @throws `GroupStoppedError` if the group is not running.
   */
  exportState(): Uint8Array {
    const { name: group } = this.config;
    const { state, running } = requireOpen(this.replica, group);
    return encodeExport({ group, index: state.appliedIndex, term: running.status().term, data: state.snapshot() });
  }

  /**
   * Returns the highest command version (`StateMachine.commands`) that every member can apply, or 0 while any member
   * does not respond. On PostgreSQL and etcd, the `members` option must list every instance, and without that option
   * the result is 0. The promise never rejects.
   */
  async commandsOfAll(): Promise<number> {
    if (this.declared.options.lacksMembers === true) {
      if (!this.hasWarnedOfMembers)
        this.replica?.user.observer.warning?.(
          'commandsOfAll() resolves to 0, because this instance cannot know the others. List all instances in the members option or in LEADER_MEMBERS',
        );
      this.hasWarnedOfMembers ||= this.replica !== undefined;
      return 0;
    }
    return Math.min(this.commands, ...(await this.commandsOfOthers()).map(({ commands = 0 }) => commands));
  }

  /**
   * Returns the command version that each of the other members reports it can apply. The version is undefined for a
   * member that does not respond. The promise never rejects.
   */
  commandsOfOthers(): Promise<readonly { readonly id: string; readonly commands: number | undefined }[]> {
    const { self, members } = this.config;
    const others = (this.assembled?.members() ?? members).filter(({ id }) => id !== self.id);
    return Promise.all(
      others.map(async (member) => ({ id: member.id, commands: await this.parts.queries.commandsOf(member) })),
    );
  }

  /**
   * The highest command version that any command applied on this member has required (`ProposeOptions.needs`). Members
   * that support only a lower version have stopped.
   */
  get commandsNeeded(): number {
    return this.replica?.state.commandsNeeded ?? 0;
  }

  private get commands(): number {
    return this.replica === undefined ? 0 : commandsOf(this.replica.user.stateMachine);
  }

  /**
   * @internal Runs this replica's fitness checks and returns the response to `GET /leader/fitness`, which a leader
   * requests before it transfers leadership.
   */
  async fitness({ isPublic = false } = {}): Promise<ReplicaFitness> {
    const { name: group, nodeId: id } = this.config;
    const unfitReason = await requireOpen(this.replica, group).unfitReason({ isPublic });
    const jobs = !this.jobs.hasJobsOfLeader && { hasJobs: false as const };
    return { group, id, fit: unfitReason === undefined, why: unfitReason ?? null, ...jobs };
  }

  /** @internal Handles a request that `nominee` start an election. Returns the reason if it is rejected. */
  nominated(nomination: { readonly observedTerm: number; readonly nominee: string }): string | undefined {
    const observedTerm = nomination.observedTerm as Term;
    return requireOpen(this.replica, this.config.name).hint({
      kind: (nomination.nominee as ReplicaId) === this.config.nodeId ? 'nominate' : 'forgetLeader',
      observedTerm,
    });
  }
}

import type { MembershipChange } from '../configuration.js';
import type { RejectedProposal } from '../effect.js';
import type { LogIndex, ReplicaId } from '../ids.js';
import { toReplicaId } from '../ids.js';
import type { Input } from '../input.js';
import { invariant } from '../invariant.js';
import type { Envelope } from '../message.js';
import { parseRaftOptions, type RaftOptions } from '../options.js';
import { Prng } from '../prng.js';
import type { TraceEvent } from '../trace.js';
import type { HostedStateMachine } from './applied-state.js';
import type { Checker } from './checkers/checker.js';
import { CommitRule } from './checkers/commit-rule.js';
import { CommittedLog } from './checkers/committed-log.js';
import { DurableMatches } from './checkers/durable-matches.js';
import { ElectionSafety, OneVoteATerm } from './checkers/election-safety.js';
import { LeaderAppendOnly } from './checkers/leader-append-only.js';
import { LinearizableReads } from './checkers/linearizable-reads.js';
import { LogMatching } from './checkers/log-matching.js';
import { OneResponse } from './checkers/one-response.js';
import { PersistedBeforeSent } from './checkers/persisted-before-sent.js';
import { TermsAreAdopted } from './checkers/terms-are-adopted.js';
import { RunHash } from './run-hash.js';
import type { StartCore } from './simulated-core.js';
import { SimulatedNetwork } from './simulated-network.js';
import { SimulatedReplica, type Observation } from './simulated-replica.js';
import { bytesOf } from './text-bytes.js';
import { VirtualClock } from './virtual-clock.js';

/**
 * The options of a {@link SimulatedCluster}. `seed` determines all random choices, and `raft` overrides the options of
 * every replica.
 */
export interface ClusterOptions {
  readonly seed: number;
  /**
   * The election priorities of the initial voters, one per replica. The replicas are named r1, r2 and so on. The
   * default is `[3, 2, 1]`.
   */
  readonly priorities?: readonly number[];
  /**
   * The number of additional replicas that wait to be added to the group. They are numbered after the initial voters.
   * The default is 0.
   */
  readonly spares?: number;
  readonly raft?: Partial<Omit<RaftOptions, 'id' | 'voters' | 'seed'>>;
  /**
   * If true (the default), the other replicas receive `peerGone` shortly after a process is killed, as if its port
   * refused connections.
   */
  readonly noticesGoneProcesses?: boolean;
  /** Creates the state machine of each process. The default state machine counts commands. */
  readonly stateMachine?: () => HostedStateMachine;
  /** Another Raft implementation to run instead of this library's core. */
  readonly core?: StartCore | undefined;
}

/** A trace event, with its time and the replica that produced it. */
export interface ClusterEvent {
  readonly at: number;
  readonly replica: ReplicaId;
  readonly event: TraceEvent;
}

const eventsRemembered = 400;

/**
 * A Raft group that runs in one process, in virtual time. The same seed and the same calls produce the same run.
 * Checkers verify the properties from the Raft paper after every step, and throw a {@link PropertyViolation} if one is
 * violated.
 *
 * @example
 * ```ts
 * const cluster = new SimulatedCluster({ seed: 1 });
 * const leader = cluster.elect();
 * cluster.kill(leader.id);
 * cluster.runUntil(() => cluster.leader !== undefined, { withinMs: 3000 });
 * ```
 */
export class SimulatedCluster {
  readonly clock = new VirtualClock();
  readonly prng: Prng;
  readonly network: SimulatedNetwork;
  readonly replicas: readonly SimulatedReplica[];
  readonly committed: CommittedLog;
  readonly reads: LinearizableReads;
  /** The latest trace events of all replicas, in order. */
  readonly events: ClusterEvent[] = [];
  /** Additional observers, which are notified of every step after the built-in checkers. */
  readonly listeners: Checker[] = [];
  /** A hash of all steps so far. Identical runs have the same hash. */
  readonly hash = new RunHash();
  /** The index and term of each proposal that a leader appended, by proposal id. */
  readonly accepted = new Map<number, { readonly index: LogIndex; readonly term: number }>();
  /** The rejected proposals and their reasons, by proposal id. */
  readonly refused = new Map<number, RejectedProposal>();
  /**
   * The results of `read`, by request id. Each is the index to wait for, or undefined if leadership was not confirmed.
   */
  readonly readAnswers = new Map<number, LogIndex | undefined>();
  private readonly votes = new OneVoteATerm();
  private readonly persisted: PersistedBeforeSent;
  private readonly checkers: readonly Checker[];
  private readonly byId: ReadonlyMap<string, SimulatedReplica>;
  private readonly stateMachine: (() => HostedStateMachine) | undefined;
  private readonly noticesGoneProcesses: boolean;
  private lastId = 0;

  constructor(options: ClusterOptions) {
    this.prng = new Prng(options.seed);
    this.noticesGoneProcesses = options.noticesGoneProcesses ?? true;
    this.stateMachine = options.stateMachine;
    this.network = new SimulatedNetwork(this.clock, this.prng.fork(), (envelope) => {
      this.replica(envelope.to).give({ kind: 'message', from: envelope.from, message: envelope.message });
    });
    const priorities = options.priorities ?? [3, 2, 1];
    const voters = priorities.map((priority, offset) => ({ id: toReplicaId(`r${offset + 1}`), priority }));
    const spares = Array.from({ length: options.spares ?? 0 }, (_unused, offset) =>
      toReplicaId(`r${voters.length + offset + 1}`),
    );
    this.replicas = [...voters.map(({ id }) => id), ...spares].map((id, ordinal) => {
      const joining = ordinal >= voters.length;
      const seed = this.prng.integer(0, 2 ** 31);
      return this.createReplica(
        parseRaftOptions({ ...options.raft, id, voters, joining, seed }),
        ordinal,
        options.core,
      );
    });
    this.byId = new Map(this.replicas.map((replica) => [replica.id, replica]));
    this.persisted = new PersistedBeforeSent((id) => this.replica(id).disk);
    this.committed = new CommittedLog(() => this.replicas, options.stateMachine?.());
    this.reads = new LinearizableReads(() => this.committed.lastIndex);
    this.checkers = [
      new ElectionSafety(),
      this.votes,
      new TermsAreAdopted(),
      new CommitRule(),
      new DurableMatches((id) => this.replica(id)),
      new LeaderAppendOnly(),
      new LogMatching(),
      this.committed,
      this.reads,
      // Raft does not require one response per request, so that check skips other implementations (`options.core`).
      ...(options.core === undefined ? [new OneResponse()] : []),
    ];
  }

  get leaders(): readonly SimulatedReplica[] {
    return this.replicas.filter((replica) => replica.isRunning && replica.role === 'leader');
  }

  /** The running leader of the highest term. */
  get leader(): SimulatedReplica | undefined {
    let highest: SimulatedReplica | undefined;
    for (const replica of this.replicas) {
      if (!replica.isRunning || replica.role !== 'leader') continue;
      if (highest === undefined || replica.status.term > highest.status.term) highest = replica;
    }
    return highest;
  }

  /** The replicas in the leader's configuration, or all replicas if there is no leader. */
  get members(): readonly SimulatedReplica[] {
    return this.leader?.status.members.map(({ id }) => this.replica(id)) ?? this.replicas;
  }

  replica(id: string): SimulatedReplica {
    const found = this.byId.get(id);
    invariant(found !== undefined, () => `the cluster has no replica ${id}`);
    return found;
  }

  startAll(): void {
    for (const replica of this.replicas) replica.start();
  }

  runFor(durationMs: number): void {
    this.clock.runUntil(this.clock.now + durationMs);
  }

  /**
   * Runs the simulation until a condition holds.
   *
   * @returns The virtual time that passed, in ms.
   * @throws Error if the condition does not hold within `withinMs`.
   */
  runUntil(condition: () => boolean, { withinMs }: { readonly withinMs: number }): number {
    const start = this.clock.now;
    while (!condition()) {
      if (!this.clock.step(start + withinMs))
        throw new Error(`the condition did not hold within ${withinMs} ms:\n${this.describe()}`);
    }
    return this.clock.now - start;
  }

  /**
   * Starts all replicas that are down, runs until a leader has committed an entry of its own term, and returns that
   * leader.
   */
  elect(): SimulatedReplica {
    this.startAll();
    this.runUntil(() => this.leader?.status.committedInTerm === true, { withinMs: 10_000 });
    const { leader } = this;
    invariant(leader !== undefined, 'a leader was just seen');
    return leader;
  }

  /**
   * Kills a replica's process, like `kill -9`. With `noticesGoneProcesses`, the replicas that can reach it then receive
   * `peerGone`.
   */
  kill(id: string): void {
    const victim = this.replica(id);
    victim.crash();
    if (!this.noticesGoneProcesses) return;
    for (const other of this.replicas) {
      if (other === victim || this.network.isCut(other.id, victim.id)) continue;
      this.clock.after(this.prng.between(0.5, 4), () => {
        if (!victim.isUp) other.give({ kind: 'peerGone', peer: victim.id });
      });
    }
  }

  /** Kills a replica's process, like `kill`, and replaces its disk with an empty one. */
  loseStore(id: string): void {
    this.kill(id);
    this.replica(id).disk.wipe();
  }

  /**
   * Requests a membership change from the replica `id`.
   *
   * @returns The id of the request, which you can look up in `accepted` or `refused`.
   */
  changeMembership(id: string, change: MembershipChange): number {
    this.lastId += 1;
    this.replica(id).give({ kind: 'changeMembership', id: this.lastId, change });
    return this.lastId;
  }

  /**
   * Proposes a unique command to the replica `id`.
   *
   * @returns The id of the proposal. The command's text is `c` followed by that id.
   */
  propose(id: string): number {
    return this.proposeMany(id, 1)[0] ?? 0;
  }

  proposeMany(id: string, count: number): readonly number[] {
    const ids = Array.from({ length: count }, () => (this.lastId += 1));
    this.replica(id).give({
      kind: 'propose',
      proposals: ids.map((proposal) => ({ id: proposal, data: bytesOf(`c${proposal}`) })),
    });
    return ids;
  }

  read(id: string): number {
    this.lastId += 1;
    this.reads.asked(this.lastId);
    this.replica(id).give({ kind: 'readIndex', id: this.lastId });
    return this.lastId;
  }

  give(id: string, input: Input): void {
    this.replica(id).give(input);
  }

  /** Returns the latest trace events and the status of every replica, as text for failure messages. */
  describe(): string {
    const replicas = this.replicas.map(
      (replica) => `${replica.id}: ${replica.isUp ? JSON.stringify(replica.status) : 'down'}`,
    );
    const events = this.events
      .slice(-60)
      .map(({ at, replica, event }) => `${at.toFixed(1)} ${replica} ${JSON.stringify(event)}`);
    return [...events, ...replicas].join('\n');
  }

  private createReplica(options: RaftOptions, ordinal: number, core: StartCore | undefined): SimulatedReplica {
    const environment = {
      clock: this.clock,
      prng: this.prng.fork(),
      send: (envelope: Envelope) => {
        this.votes.observeSent(envelope, this.replica(envelope.from).disk.storeId);
        this.persisted.observeSent(envelope);
        this.network.send(envelope);
      },
      observe: (observation: Observation) => this.observe(observation),
      stateMachine: this.stateMachine,
      core,
    };
    return new SimulatedReplica(options, environment, ordinal);
  }

  private observe(observation: Observation): void {
    const { replica, effects } = observation;
    this.hash.observe(this.clock.now, observation);
    if (effects.trace.length > 0) this.remember(replica.id, effects.trace);
    for (const { id, index, term } of effects.accepted) this.accepted.set(id, { index, term });
    for (const rejected of effects.rejected) this.refused.set(rejected.id, rejected);
    for (const { id, index } of effects.reads) this.readAnswers.set(id, index);
    for (const checker of this.checkers) checker.observe(observation);
    for (const listener of this.listeners) listener.observe(observation);
  }

  private remember(replica: ReplicaId, trace: readonly TraceEvent[]): void {
    for (const event of trace) this.events.push({ at: this.clock.now, replica, event });
    if (this.events.length > 2 * eventsRemembered) this.events.splice(0, eventsRemembered);
  }
}

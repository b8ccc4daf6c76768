import type { DeferredEnvelope, Effects, RaftStatus, Role } from '../effect.js';
import type { Snapshot } from '../entry.js';
import type { LogIndex, ReplicaId, Term } from '../ids.js';
import type { Input } from '../input.js';
import { invariant } from '../invariant.js';
import type { Envelope } from '../message.js';
import type { RaftOptions } from '../options.js';
import type { Prng } from '../prng.js';
import { handOverDue, type Raft } from '../raft.js';
import { AppliedState, type HostedStateMachine } from './applied-state.js';
import { LocalClock } from './local-clock.js';
import { startLibraryCore, type SimulatedCore, type StartCore } from './simulated-core.js';
import { SimulatedDisk } from './simulated-disk.js';
import type { VirtualClock } from './virtual-clock.js';

/** One input that a simulated replica has processed, and its results, as checkers and listeners receive it. */
export interface Observation {
  readonly replica: SimulatedReplica;
  readonly input: Input;
  readonly before: RaftStatus;
  readonly after: RaftStatus;
  readonly effects: Effects;
  /** The state machine's result for each entry in `effects.committed`. */
  readonly results: readonly unknown[];
}

/** The parts of the simulation that a `SimulatedReplica` uses. */
export interface ReplicaEnvironment {
  readonly clock: VirtualClock;
  readonly prng: Prng;
  readonly send: (envelope: Envelope) => void;
  readonly observe: (observation: Observation) => void;
  readonly stateMachine: (() => HostedStateMachine) | undefined;
  readonly core?: StartCore | undefined;
}

const noResults: readonly unknown[] = Object.freeze([]);

/** One simulated process, which carries out the Raft core's `Effects` on a simulated disk and network. */
export class SimulatedReplica {
  readonly disk: SimulatedDisk;
  readonly clock: LocalClock;
  /**
   * The core of the running process. It is undefined while the process is down, or if it runs another Raft
   * implementation.
   */
  raft: Raft | undefined;
  /** The number of times that the process has started. */
  incarnation = 0;
  applied: AppliedState;
  /** The replica takes a snapshot each time it has applied this many entries. The value 0 disables snapshots. */
  snapshotEvery = 0;
  /**
   * Called when an fsync fails. By default, the process crashes. The fault injector replaces the callback to schedule a
   * restart as well.
   */
  onDiskFailure: () => void = () => this.crash();
  /** The maximum delay with which a timer fires, in ms. */
  timerSlackMs = 1;
  private core: SimulatedCore | undefined;
  /** The inputs that arrived while the Raft core was blocked in a synchronous write. */
  private backlog: Input[] = [];
  private paused = false;
  private isTransferring = false;
  private held: Input[] = [];
  private deferred: DeferredEnvelope[] = [];
  private durableSequence = 0;
  private wakeAt = Number.POSITIVE_INFINITY;
  private lastSnapshotIndex = 0;
  /** The status after the last step of this process. */
  private latest: RaftStatus | undefined;

  /** @param ordinal The replica's position in the cluster, starting at 0. */
  constructor(
    readonly options: RaftOptions,
    private readonly environment: ReplicaEnvironment,
    readonly ordinal = 0,
  ) {
    this.clock = new LocalClock(environment.clock);
    this.applied = new AppliedState(environment.stateMachine?.());
    this.disk = new SimulatedDisk(
      environment.clock,
      environment.prng.fork(),
      (sequence) => this.becameDurable(sequence),
      () => this.onDiskFailure(),
    );
  }

  get id(): ReplicaId {
    return this.options.id;
  }

  get isUp(): boolean {
    return this.core !== undefined;
  }

  get isRunning(): boolean {
    return this.isUp && !this.paused;
  }

  get status(): RaftStatus {
    invariant(this.core !== undefined, () => `${this.id} is down`);
    return this.core.status();
  }

  /** The replica's role, or undefined while its process is down. */
  get role(): Role | undefined {
    return this.core === undefined ? undefined : this.latest?.role;
  }

  /** The highest term that the replica has in memory or on disk. */
  get highestTerm(): Term {
    const stored = this.disk.term;
    return this.core === undefined || stored > this.status.term ? stored : this.status.term;
  }

  /** The term of an entry in the log of the running process. */
  termAt(index: number): Term | undefined {
    return this.core?.termAt(index as LogIndex);
  }

  start(): void {
    if (this.core !== undefined) return;
    this.incarnation += 1;
    this.paused = false;
    this.held = [];
    this.isTransferring = false;
    this.deferred = [];
    this.durableSequence = 0;
    this.wakeAt = Number.POSITIVE_INFINITY;
    const stored = this.disk.open();
    this.restore(stored.snapshot);
    // Each restart uses a different random seed, as real processes do.
    const options = { ...this.options, seed: this.options.seed + this.incarnation * 7919 };
    this.core = (this.environment.core ?? startLibraryCore)(options, stored, this.clock.now);
    this.raft = this.core.raft;
    this.latest = this.core.status();
    this.armTimer();
  }

  crash(): void {
    this.core = undefined;
    this.raft = undefined;
    this.backlog = [];
    this.paused = false;
    this.disk.crash();
  }

  /** Pauses the process, like SIGSTOP. Inputs are queued, and time continues to pass. */
  pause(): void {
    if (this.core !== undefined) this.paused = true;
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    const inputs = this.held;
    this.held = [];
    this.sendDeferred();
    // After a pause, a real process may handle either its timers or its sockets first.
    if (this.environment.prng.chance(0.5)) this.give({ kind: 'tick' });
    for (const input of inputs) this.give(input);
    if (this.isRunning) this.armTimer();
  }

  give(input: Input): void {
    if (this.core === undefined) return;
    if (this.paused) {
      this.held.push(input);
      return;
    }
    if (this.core.isBlocked && input.kind !== 'persisted') {
      this.backlog.push(input);
      return;
    }
    const before = this.latest ?? this.core.status();
    const effects = this.core.step(input, this.clock.now);
    const after = this.core.status();
    this.latest = after;
    const results = this.carryOut(effects);
    this.environment.observe({ replica: this, input, before, after, effects, results });
    this.considerSnapshot();
    if (input.kind === 'tick') this.considerHandOver();
    this.armTimer();
    if (this.backlog.length > 0) for (const waiting of this.backlog.splice(0)) this.give(waiting);
  }

  private carryOut(effects: Effects): readonly unknown[] {
    if (effects.persist !== undefined) this.disk.append(effects.persist);
    for (const envelope of effects.send) this.environment.send(envelope);
    for (const envelope of effects.sendAfterPersist) {
      if (envelope.after <= this.durableSequence) this.environment.send(envelope);
      else this.deferred.push(envelope);
    }
    if (effects.restore !== undefined) this.restore(effects.restore);
    if (effects.committed.length === 0) return noResults;
    return effects.committed.map((entry) => this.applied.apply(entry));
  }

  private becameDurable(sequence: number): void {
    if (this.core === undefined) return;
    this.durableSequence = sequence;
    // A paused process sends nothing. It learns of the completed write when it resumes.
    if (!this.paused) this.sendDeferred();
    this.give({ kind: 'persisted', sequence });
  }

  private sendDeferred(): void {
    if (this.deferred.length === 0) return;
    const due = this.deferred.filter((envelope) => envelope.after <= this.durableSequence);
    this.deferred = this.deferred.filter((envelope) => envelope.after > this.durableSequence);
    for (const envelope of due) this.environment.send(envelope);
  }

  private restore(snapshot: Snapshot | undefined): void {
    this.lastSnapshotIndex = snapshot?.index ?? 0;
    this.applied = AppliedState.restore(snapshot, this.environment.stateMachine?.());
  }

  private considerSnapshot(): void {
    if (this.snapshotEvery === 0 || this.applied.index - this.lastSnapshotIndex < this.snapshotEvery) return;
    this.lastSnapshotIndex = this.applied.index;
    this.give({ kind: 'snapshotTaken', index: this.applied.index as LogIndex, data: this.applied.snapshot() });
  }

  /**
   * Starts a due leadership transfer if `driverHandsOver` leaves that to the core's host. A random delay simulates
   * stopping the leader's work, during which the decision may become stale.
   */
  private considerHandOver(): void {
    if (this.options.driverHandsOver !== true || this.raft === undefined || this.isTransferring) return;
    const due = handOverDue(this.raft);
    if (due === undefined) return;
    this.isTransferring = true;
    const { incarnation } = this;
    const stoppingMs = this.environment.prng.between(0, this.options.electionTimeoutMinMs);
    this.clock.schedule(this.clock.now + stoppingMs, () => {
      if (incarnation !== this.incarnation) return;
      this.isTransferring = false;
      this.give({ kind: 'transferLeadership', target: due.successors[0], reason: due.reason });
    });
  }

  /** @internal Sets the timer again after the local clock has jumped or changed speed. */
  rearmTimer(): void {
    this.wakeAt = Number.POSITIVE_INFINITY;
    this.armTimer();
  }

  private armTimer(): void {
    if (this.core === undefined) return;
    const deadline = this.core.nextDeadline();
    if (deadline >= this.wakeAt) return;
    this.wakeAt = deadline;
    const { incarnation } = this;
    const slackMs = this.environment.prng.between(0, this.timerSlackMs);
    this.clock.schedule(deadline + slackMs, () => this.wake(deadline, incarnation));
  }

  private wake(deadline: number, incarnation: number): void {
    if (incarnation !== this.incarnation || deadline !== this.wakeAt || this.core === undefined) return;
    this.wakeAt = Number.POSITIVE_INFINITY;
    if (this.paused) return;
    const { now } = this.clock;
    if (now < this.core.nextDeadline()) {
      this.armTimer();
      return;
    }
    this.give({ kind: 'tick' });
    invariant(
      this.core === undefined || this.core.nextDeadline() > now,
      () => `${this.id} would tick without end at ${now}`,
    );
  }
}

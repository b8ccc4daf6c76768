import {
  type Entry,
  type Input,
  type LogIndex,
  type Message,
  type PersistBatch,
  type Raft,
  type RaftOptions,
  type RaftStatus,
  type ReplicaId,
  type StoredState,
  createRaft,
  entriesOf,
  handOverDue,
  nextDeadline,
  progressOf,
  statusOf,
  step,
} from '@quorumkit/raft';
import type { DeferredEnvelope, HandOver, PeerProgress } from '@quorumkit/raft/internal';
import type { LogStore } from '../../log-store/log-store.js';
import type { PeerTransport } from '../../wire/transport/peer-transport.js';
import type { Clock } from '../../primitives/clock.js';
import type { DriverListener, GroupDriver } from './group-driver.js';
import { SerialDriver } from './serial-driver.js';

// A tick that is this late means that the process was paused. Messages that arrived in the meantime, especially
// heartbeats, are processed first. Otherwise, the replica would start an election although the leader is alive.
const lateTickMs = 50;

/**
 * The maximum number of responses that wait for a disk write. Above it, the oldest are dropped, because their requests
 * have been resent by then.
 */
const withheldMax = 4096;

/**
 * Connects one Raft core to its clock, store and transport. A single serial loop passes inputs to the core and performs
 * the effects in the documented order. The loop never blocks: a completed write is reported to the core as another
 * input.
 */
export class ReplicaDriver extends SerialDriver<Input> implements GroupDriver {
  private readonly raft: Raft;
  private quiet = false;
  private durableSequence = 0;
  /** Outgoing messages, each of which waits until the disk write that it depends on is durable. */
  private withheld: DeferredEnvelope[] = [];
  private leaderContactAt = -Infinity;
  private unwrittenSum = 0;
  /** When each unfinished write began. The store completes writes in order. */
  private readonly writesStartedAt: number[] = [];
  private appendsHeld = false;

  constructor(
    options: RaftOptions,
    stored: StoredState,
    private readonly ports: { readonly clock: Clock; readonly store: LogStore; readonly transport: PeerTransport },
    listener: DriverListener,
  ) {
    super(ports.clock, listener);
    this.raft = createRaft(options, stored, ports.clock.now());
  }

  status(): RaftStatus {
    return statusOf(this.raft);
  }

  entriesOf(from: number, to: number): readonly Entry[] {
    return entriesOf(this.raft, from as LogIndex, to as LogIndex);
  }

  progress(): readonly PeerProgress[] {
    return progressOf(this.raft);
  }

  handOverDue(application: { readonly isFit: boolean }): HandOver | undefined {
    return handOverDue(this.raft, application);
  }

  postponeTakeover(): void {
    this.submit({ kind: 'postponeTakeover' });
  }

  get isSole(): boolean {
    return this.status().voters.length === 1;
  }

  /** Returns the time in ms since the last contact with the leader. On the leader, it is 0 while its lease is valid. */
  leaderContactAgeMs(): number {
    const now = this.ports.clock.now();
    const { role, leaseUntil } = this.status();
    return role === 'leader' ? Math.max(0, now - leaseUntil) : now - this.leaderContactAt;
  }

  /** The size in bytes of the entries that were passed to the store and are not durable yet. */
  get unwrittenBytes(): number {
    return this.unwrittenSum;
  }

  get diskWaitMs(): number {
    const now = this.ports.clock.now();
    return now - (this.writesStartedAt[0] ?? now);
  }

  start(): void {
    this.submit({ kind: 'tick' });
  }

  message(from: ReplicaId, message: Message): void {
    const { kind } = message;
    const whyNot = this.whyNotTaken(message);
    if (whyNot !== undefined) {
      this.ports.transport.ignore?.(from, message.requestId);
      this.listener.trace({ kind: 'messageDropped', from, messageKind: kind, why: whyNot });
      return;
    }
    if (kind === 'heartbeatRequest' || kind === 'appendRequest' || kind === 'snapshotRequest') {
      if (message.term >= this.status().term) this.leaderContactAt = this.ports.clock.now();
    }
    this.submit({ kind: 'message', from, message });
  }

  /**
   * Disables the core's timeouts during a shutdown. The replica still responds to messages, but starts no elections.
   */
  quiesce(): void {
    this.quiet = true;
  }

  /**
   * Set while the store cannot write. The replica then ignores entries and snapshots, which would pile up in memory.
   * It starts no elections, because its vote for itself could not become durable. It still responds to heartbeats, and it
   * misses nothing because the leader keeps resending.
   */
  holdAppends(held: boolean): void {
    this.appendsHeld = held;
    this.deadlineChanged();
  }

  // Returns the reason to ignore a message, if there is one. Nothing is lost, because the leader resends it.
  private whyNotTaken(message: Message): string | undefined {
    if (this.appendsHeld && needsDisk(message)) return 'this member cannot write its log';
    return message.kind === 'appendRequest' && message.entries.length > 0 ? this.listener.overload() : undefined;
  }

  protected process(input: Input, now: number): void {
    const effects = step(this.raft, input, now);
    const { listener, ports } = this;
    if (effects.persist !== undefined) this.persist(effects.persist);
    for (const envelope of effects.send) ports.transport.send(envelope);
    for (const envelope of effects.sendAfterPersist) {
      if (envelope.after <= this.durableSequence) ports.transport.send(envelope);
      else this.withhold(envelope);
    }
    this.notify(effects);
    if (effects.status !== undefined) listener.status(effects.status);
  }

  private withhold(envelope: DeferredEnvelope): void {
    this.withheld.push(envelope);
    if (this.withheld.length <= withheldMax) return;
    const [oldest] = this.withheld.splice(0, 1) as [DeferredEnvelope];
    this.listener.trace({
      kind: 'messageDropped',
      from: oldest.to,
      messageKind: oldest.message.kind,
      why: `more than ${withheldMax} responses are waiting for the disk`,
    });
  }

  private persist(batch: PersistBatch): void {
    const started = this.ports.clock.now();
    const bytes = batch.entries.reduce((sum, { data }) => sum + data.length, 0);
    this.unwrittenSum += bytes;
    this.writesStartedAt.push(started);
    this.ports.store.append(batch).then(
      () => {
        this.unwrittenSum -= bytes;
        this.writesStartedAt.shift();
        if (this.stopped) return;
        this.durableSequence = batch.sequence;
        this.listener.persisted(this.ports.clock.now() - started, batch);
        this.release();
        this.submit({ kind: 'persisted', sequence: batch.sequence });
      },
      (error: unknown) => this.fail(error),
    );
  }

  // Sends the withheld messages whose disk write is now durable. The whole queue is scanned, because a heartbeat
  // response may depend on an earlier write than an append response ahead of it.
  private release(): void {
    const { withheld } = this;
    this.withheld = withheld.filter(({ after }) => after > this.durableSequence);
    for (const envelope of withheld) if (envelope.after <= this.durableSequence) this.ports.transport.send(envelope);
  }

  private get isQuiet(): boolean {
    return this.quiet || (this.appendsHeld && this.status().role !== 'leader');
  }

  protected nextTickAt(): number {
    if (this.isQuiet) return Infinity;
    const { checkIntervalMsMin = 0 } = this.ports.clock;
    // The heartbeat of a leader without other members is only a periodic check.
    const isAlone = checkIntervalMsMin > 0 && this.status().role === 'leader' && this.status().members.length === 1;
    return nextDeadline(this.raft) + (isAlone ? checkIntervalMsMin : 0);
  }

  protected onTimer(): void {
    const now = this.ports.clock.now();
    const due = this.nextTickAt();
    if (now < due) this.runLoop();
    else if (now - due > lateTickMs && this.status().role !== 'leader')
      this.ports.clock.defer(() => this.submit({ kind: 'tick' }));
    else this.submit({ kind: 'tick' });
  }
}

/**
 * Entries and snapshots need disk space. So does a leadership transfer to this replica, which must persist its vote.
 */
function needsDisk(message: Message): boolean {
  if (message.kind === 'appendRequest') return message.entries.length > 0;
  return message.kind === 'snapshotRequest' || message.kind === 'timeoutNowRequest';
}

import { Prng } from '@quorumkit/raft/testing';
import type { Recorder } from '@toystore/simulate/recording/recorder';
import { describePaperMessage } from '../adapter/describe-paper-message.js';
import { ProgressWatch } from '../adapter/progress-watch.js';
import type { StudentProgram } from '../adapter/student-core.js';
import { broken } from '../broken.js';
import type { OwnRaftGuarantee } from '../guarantees.js';
import type { Message, PersistentState, RaftNode } from '../starter/raft-node.js';
import { electionTimeoutMs, heartbeatMs, Machine, tickMs } from './machine.js';

/** A message that a node has sent. A scenario may deliver it late, repeatedly or never. */
export interface Sent<M extends Message = Message> {
  readonly from: string;
  readonly to: string;
  readonly message: M;
  readonly sentAtMs: number;
  readonly noteArrival: () => void;
}

type OfType<T extends Message['type']> = Extract<Message, { type: T }>;

export const startNote = 'The scenario starts';
const lateMs = 100;
const inFlightMax = 20_000;

/** The Raft nodes of a test scenario. A message between them is delivered only when the scenario delivers it. */
export class Group {
  ids: readonly string[] = [];
  /** The scenario's time, which the recording uses for its timestamps. Each node has a separate clock. */
  elapsedMs = 0;
  progress = new ProgressWatch();
  private readonly prng = new Prng(1);
  private readonly machines = new Map<string, Machine>();
  private inFlight: Sent[] = [];
  private commands = 0;

  constructor(
    private readonly program: StudentProgram,
    private readonly promise: OwnRaftGuarantee,
    private readonly recorder: Recorder | undefined,
  ) {
    if (recorder !== undefined) recorder.now = () => this.elapsedMs;
  }

  /**
   * Replaces all nodes by r1, r2, …, each with a saved log that is given by the terms of its entries.
   * They all begin in the highest of those terms.
   */
  start(...logs: readonly (readonly number[])[]): void {
    this.ids = logs.map((_log, offset) => `r${offset + 1}`);
    this.inFlight = [];
    this.progress = new ProgressWatch();
    this.recorder?.declare('replica', this.ids);
    const disks = logs.map((terms, offset) => `r${offset + 1} [${terms.join(' ')}]`);
    this.note(`${startNote} with these logs, shown by the terms of their entries: ${disks.join(', ')}.`);
    const currentTerm = Math.max(0, ...logs.flat());
    for (const [offset, terms] of logs.entries()) {
      const log = terms.map((term, at) => ({ term, command: `x${at + 1}.${term}` }));
      this.boot(`r${offset + 1}`, { currentTerm, votedFor: null, log });
    }
  }

  startEmpty(size: number): void {
    this.start(...Array.from({ length: size }, () => []));
  }

  /** Simulates a crash and restart, in which the node keeps only its persisted state. */
  restart(id: string): void {
    this.recorder?.process(id, 'dead');
    this.boot(id, this.machine(id).disk);
  }

  machine(id: string): Machine {
    return this.machines.get(id) as Machine;
  }

  node(id: string): RaftNode {
    return this.machine(id).node;
  }

  note(text: string): void {
    this.recorder?.note(text);
  }

  /** Unless the condition holds, fails the scenario as a violation of the rule that it tests. */
  expect(condition: boolean, otherwise: string): void {
    if (!condition) this.fail(otherwise);
  }

  fail(detail: string): never {
    return broken(this.promise, detail);
  }

  /** Fails the scenario with a setup error: the nodes did not reach the state needed to test its Raft rule. */
  blocked(reason: string): never {
    return broken('Scenario Setup', reason);
  }

  /** Ticks one node until the condition holds, and returns whether it does. */
  tickUntil(id: string, limitMs: number, condition: () => boolean = () => false): boolean {
    for (let spentMs = 0; spentMs < limitMs && !condition(); spentMs += tickMs) {
      this.elapsedMs += tickMs;
      this.machine(id).tick();
    }
    return condition();
  }

  /** Removes the matching in-flight messages and returns the latest. Ticks the sender for up to `waitMs` to get one. */
  take<T extends Message['type']>(
    from: string,
    to: string,
    type: T,
    waitMs = 2 * heartbeatMs,
  ): Sent<OfType<T>> | undefined {
    const matches = (sent: Sent): boolean => sent.from === from && sent.to === to && sent.message.type === type;
    this.tickUntil(from, waitMs, () => this.inFlight.some(matches));
    const found = this.inFlight.filter(matches).at(-1);
    this.inFlight = this.inFlight.filter((sent) => !matches(sent));
    return found as Sent<OfType<T>> | undefined;
  }

  /** Removes and returns all undelivered messages, or only those sent by `from`. */
  takeAll(from?: string): readonly Sent[] {
    const taken = this.inFlight.filter((sent) => from === undefined || sent.from === from);
    this.inFlight = from === undefined ? [] : this.inFlight.filter((sent) => sent.from !== from);
    return taken;
  }

  deliver({ from, to, message, sentAtMs, noteArrival }: Sent, latencyMs = 1): void {
    this.elapsedMs += latencyMs;
    noteArrival();
    if (this.elapsedMs - sentAtMs > lateMs)
      this.note(`${to} receives a late message from ${from}: ${describePaperMessage(message).text}`);
    this.machine(to).receive(from, structuredClone(message));
  }

  /** Delivers a request to its receiver, and returns the reply instead of delivering it to the sender. */
  request<M extends OfType<'RequestVote' | 'AppendEntries'>>(
    sent: Sent<M>,
  ): Sent<OfType<`${M['type']}Reply`>> | undefined {
    const type = `${sent.message.type}Reply` as `${M['type']}Reply`;
    this.take(sent.to, sent.from, type, 0);
    this.deliver(sent);
    const receiver = this.machine(sent.to);
    // Wait and resend: a node that recently heard from a leader may ignore vote requests (dissertation §4.2.3).
    if (type === 'RequestVoteReply' && receiver.node.currentTerm < sent.message.term) {
      this.tickUntil(sent.to, receiver.heardLeaderAt + electionTimeoutMs + tickMs - receiver.now);
      this.deliver(sent);
    }
    return this.take(sent.to, sent.from, type);
  }

  /** Creates a modified copy of a sent message, which its sender could also have sent. */
  variant<M extends Message>({ from, to, message }: Sent<M>, changes: Partial<M>): Sent<M> {
    return this.recorded(from, to, { ...message, ...changes });
  }

  /** Proposes a command to a leader, and returns its index. */
  propose(id: string): number {
    if (this.node(id).role !== 'leader') this.blocked(`${id} is no longer the leader`);
    this.note(`A client gives ${id} a command.`);
    this.machine(id).propose(`c${++this.commands}`);
    return this.node(id).log.length;
  }

  private boot(id: string, disk: PersistentState): void {
    const peers = this.ids.filter((other) => other !== id);
    const machine = new Machine(id, peers, disk, {
      program: this.program,
      prng: this.prng.fork(),
      send: (from, to, json) => {
        this.progress.sent(from, to, json);
        if (this.inFlight.push(this.recorded(from, to, JSON.parse(json) as Message)) > inFlightMax)
          broken('No Flood', `${from} sends without end: over ${inFlightMax} messages are in flight`);
      },
      changed: (changed) => this.observe(changed),
    });
    this.machines.set(id, machine);
    this.recorder?.process(id, 'running');
    this.observe(machine);
  }

  private recorded<M extends Message>(from: string, to: string, message: M): Sent<M> {
    return {
      from,
      to,
      message,
      sentAtMs: this.elapsedMs,
      noteArrival: this.recorder?.send(from, to, describePaperMessage(message)) ?? (() => undefined),
    };
  }

  private observe({ id, node, disk }: Machine): void {
    const votedFor = disk.currentTerm === node.currentTerm ? (disk.votedFor ?? undefined) : undefined;
    this.progress.observe(id, node, this.elapsedMs);
    this.recorder?.role(id, { role: node.role, term: node.currentTerm, votedFor });
    this.recorder?.log(
      id,
      1,
      node.log.map(({ term }) => term),
    );
    this.recorder?.commit(id, node.commitIndex);
  }
}

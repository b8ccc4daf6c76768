import {
  createRaft,
  emptyStoredState,
  statusOf,
  toLogIndex,
  toTerm,
  type Effects,
  type Entry,
  type Envelope,
  type Input,
  type PersistBatch,
  type RaftOptions,
  type RaftStatus,
  type ReplicaId,
  type StoredState,
  type Term,
  type TraceEvent,
} from '@quorumkit/raft';
import type { AcceptedProposal, Proposal, RejectedProposal } from '@quorumkit/raft/internal';
import { Prng } from '@quorumkit/raft/testing';
import type { SimulatedCore } from '@quorumkit/raft/internal/testing';
import { broken } from '../broken.js';
import type { Host, LogEntry, Message, PersistentState, RaftNode } from '../starter/raft-node.js';
import { NodeRules } from './node-rules.js';
import { checkMessage, checkNode, checkProposed, checkState, shown } from './shapes.js';
import type { Translation } from './translation.js';

/** A student's Raft implementation, as one simulation run uses it. */
export interface StudentProgram {
  createNode(host: Host): RaftNode;
  /** Wraps every call into the student's code. @param what describes the call for a failure message. */
  call<T>(what: () => string, run: () => T): T;
}

const tickMs = 10;
/** The maximum number and total size of the messages and disk writes of a student's node per simulated second. */
const floodLimits = { actions: 20_000, characters: 50_000_000 };

/**
 * Adapts a student's node to the interface of the library's core.
 *
 * A call runs to completion immediately, and its sends and saves are then played back in order. The process is blocked
 * during each save, and a crash at that time drops the remaining effects. To the other nodes, `save` therefore looks
 * like a synchronous write.
 */
export class StudentCore implements SimulatedCore {
  isBlocked = false;
  private started: RaftNode | undefined;
  private readonly host: Host;
  private readonly rules: NodeRules;
  private readonly peers: readonly ReplicaId[];
  private readonly actions: (Envelope | PersistBatch)[] = [];
  private readonly accepted: AcceptedProposal[] = [];
  private readonly rejected: RejectedProposal[] = [];
  private readonly saved: { currentTerm: number; votedFor: string | null; readonly log: LogEntry[] };
  /** The node's status as the simulator sees it. It lags behind the student's node while disk writes are pending. */
  private visible: RaftStatus;
  private leader: { readonly id: ReplicaId; readonly term: number } | undefined;
  private sequence = 0;
  private tickAt: number;
  private electedAt = 0;
  private spent = { since: 0, actions: 0, characters: 0 };

  constructor(
    private readonly program: StudentProgram,
    private readonly translation: Translation,
    private readonly options: RaftOptions,
    { hardState, entries }: StoredState,
    private now: number,
  ) {
    const { id, voters } = options;
    const prng = new Prng(options.seed);
    this.tickAt = now;
    this.peers = voters.map((voter) => voter.id).filter((other) => other !== id);
    this.rules = new NodeRules(id, voters.length);
    this.saved = {
      currentTerm: hardState.term,
      votedFor: hardState.votedFor ?? null,
      log: entries.map((entry) => translation.fromCoreEntry(entry)),
    };
    this.visible = {
      ...statusOf(createRaft(options, emptyStoredState, now)),
      ...hardState,
      lastLogIndex: toLogIndex(entries.length),
    };
    this.host = {
      id,
      peers: [...this.peers],
      heartbeatMs: options.heartbeatIntervalMs,
      electionTimeoutMs: options.electionTimeoutMinMs,
      saved: structuredClone(this.saved),
      now: () => this.now,
      random: () => prng.next(),
      send: (to, message) => this.send(to as ReplicaId, message),
      save: (state) => this.save(state),
    };
  }

  status(): RaftStatus {
    return this.visible;
  }

  nextDeadline(): number {
    return this.isBlocked ? Number.POSITIVE_INFINITY : this.tickAt;
  }

  termAt(index: number): Term | undefined {
    return (index === 0 ? 0 : (this.started ?? this.saved).log?.[index - 1]?.term) as Term | undefined;
  }

  step(input: Input, now: number): Effects {
    this.now = Math.max(this.now, now);
    if (input.kind === 'tick') this.tick();
    if (input.kind === 'propose') for (const proposal of input.proposals) this.propose(proposal);
    if (input.kind === 'message') this.receive(input.from, this.translation.fromCoreMessage(input.message));
    return this.playBack();
  }

  /** The student's node. It is created lazily, so that a startup exception is reported as a simulation failure. */
  get node(): RaftNode {
    return (this.started ??= this.start());
  }

  private start(): RaftNode {
    const { id, term, lastLogIndex } = this.visible;
    const node = this.program.call(
      () => `createNode() of ${id}`,
      () => this.program.createNode(this.host),
    );
    checkNode(id, node);
    if (node.currentTerm >= term && node.log.length === lastLogIndex) return node;
    return broken(
      'Interface',
      `${id} starts in term ${node.currentTerm} with a log of length ${node.log.length}; host.saved has term ${term} and length ${lastLogIndex}`,
    );
  }

  private call(what: () => string, run: () => unknown): void {
    const { id } = this.options;
    this.program.call(() => `${id}.${what()}`, run);
    checkNode(id, this.node);
    this.rules.returned(this.node);
  }

  private tick(): void {
    const { node } = this;
    this.tickAt = this.now + tickMs;
    this.call(
      () => 'tick()',
      () => node.tick(),
    );
    // A Raft leader commits entries of older terms only along with an entry of its own term. The clients may all have
    // finished, so propose a no-op if the leader is stuck.
    const isStuck = node.commitIndex < node.log.length && this.termAt(node.log.length) !== node.currentTerm;
    if (isStuck && this.visible.role === 'leader' && this.now - this.electedAt > this.options.electionTimeoutMaxMs) {
      this.propose({ id: 0, data: new Uint8Array() });
    }
  }

  private receive(from: ReplicaId, message: Message): void {
    const { type, term } = message;
    if (type === 'AppendEntries' && term >= this.node.currentTerm) this.leader = { id: from, term };
    this.rules.receiving(this.node, from, message);
    this.call(
      () => `receive('${from}', ${shown(message)})`,
      () => this.node.receive(from, message),
    );
  }

  private propose({ id, data }: Proposal): void {
    const { node } = this;
    const term = toTerm(node.currentTerm);
    if (node.role !== 'leader') {
      this.rejected.push({ id, term, reason: 'notLeader', leader: this.visible.leader });
      return;
    }
    const command = this.translation.nameCommand(data);
    this.call(
      () => `propose('${command}')`,
      () => node.propose(command),
    );
    checkProposed(this.options.id, node, { term, command });
    this.accepted.push({ id, term, index: toLogIndex(node.log.length) });
  }

  private send(to: ReplicaId, message: Message): void {
    const from = this.options.id;
    if (!this.peers.includes(to)) broken('Interface', `${from} sends to ${shown(to)}, which is not one of host.peers`);
    checkMessage(from, message);
    const json = JSON.stringify(message);
    this.spend(message.type, json.length);
    this.rules.sending(message);
    this.actions.push({ from, to, message: this.translation.toCoreMessage(from, message, json) });
  }

  /** Writes the parts of the state that have changed since the last save. */
  private save(state: PersistentState): void {
    const { saved, options } = this;
    checkState(options.id, state);
    const { currentTerm, votedFor, log } = state;
    const differs = saved.log.findIndex(
      ({ term, command }, at) => term !== log[at]?.term || command !== log[at].command,
    );
    const retained = differs === -1 ? saved.log.length : differs;
    if (differs === -1 && retained === log.length && currentTerm === saved.currentTerm && votedFor === saved.votedFor)
      return;
    this.spend('a save', 0);
    const entries = this.entries(log, { after: retained, through: log.length });
    this.actions.push({
      sequence: (this.sequence += 1),
      hardState: { term: toTerm(currentTerm), votedFor: (votedFor ?? undefined) as ReplicaId | undefined },
      truncateFrom: differs === -1 ? undefined : toLogIndex(retained + 1),
      entries,
      snapshot: undefined,
    });
    Object.assign(saved, { currentTerm, votedFor });
    saved.log.length = retained;
    for (const entry of entries) saved.log.push(this.translation.fromCoreEntry(entry));
  }

  private spend(what: string, characters: number): void {
    if (this.now - this.spent.since >= 1000) this.spent = { since: this.now, actions: 0, characters: 0 };
    const { spent } = this;
    spent.actions += 1;
    spent.characters += characters;
    if (spent.actions <= floodLimits.actions && spent.characters <= floodLimits.characters) return;
    broken(
      'No Flood',
      `${this.options.id} made ${spent.actions} messages and saves (${Math.round(spent.characters / 1e6)} MB) within one virtual second; the last was ${what}`,
    );
  }

  /**
   * Passes the node's queued messages to the simulator, up to its next disk write. The simulator sees an election win
   * or a commit only once all queued writes are on disk.
   */
  private playBack(): Effects {
    const { node, visible: before } = this;
    const saveAt = this.actions.findIndex((action) => 'sequence' in action);
    const send = this.actions.splice(0, saveAt === -1 ? this.actions.length : saveAt) as Envelope[];
    const persist = this.actions.shift() as PersistBatch | undefined;
    this.isBlocked = persist !== undefined;
    const term = toTerm(node.currentTerm);
    const isElected = node.role === 'leader' && (before.role !== 'leader' || before.term !== term);
    const role = isElected && this.isBlocked ? 'candidate' : node.role;
    // Figure 2 of the Raft paper lets a delayed AppendEntries lower commitIndex. That is harmless, so ignore a drop.
    const commitIndex = toLogIndex(Math.max(before.commitIndex, this.isBlocked ? 0 : node.commitIndex));
    const retained = persist?.truncateFrom === undefined ? before.lastLogIndex : persist.truncateFrom - 1;
    const lastLogIndex = toLogIndex(retained + (persist?.entries.length ?? 0));
    if (role === 'leader') this.leader = { id: before.id, term };
    this.visible = {
      ...before,
      role,
      term,
      commitIndex,
      lastLogIndex,
      lastLogTerm: this.termAt(lastLogIndex) ?? before.lastLogTerm,
      votedFor: (this.saved.votedFor ?? undefined) as ReplicaId | undefined,
      leader: this.leader?.term === term ? this.leader.id : undefined,
    };
    const hasChanged = role !== before.role || term !== before.term;
    const votes = send.flatMap(({ to, message }): TraceEvent[] =>
      message.kind === 'voteResponse' && message.granted
        ? [{ kind: 'voteGranted', term: message.term, candidate: to }]
        : [],
    );
    return {
      persist,
      send,
      sendAfterPersist: [],
      restore: undefined,
      reads: [],
      committed: this.entries(node.log, { after: before.commitIndex, through: commitIndex }),
      accepted: this.accepted.splice(0),
      rejected: this.rejected.splice(0),
      status: hasChanged ? this.visible : undefined,
      trace: hasChanged ? [this.enterRole(), ...votes] : votes,
    };
  }

  private enterRole(): TraceEvent {
    const { role, term, leader } = this.visible;
    const why = 'reported by the node';
    if (role === 'follower') return { kind: 'becameFollower', term, leader, why };
    if (role === 'candidate') return { kind: 'electionStarted', term, why };
    this.electedAt = this.now;
    return { kind: 'becameLeader', term, votes: this.rules.elected(term) as ReplicaId[] };
  }

  private entries(log: readonly LogEntry[], { after, through }: { after: number; through: number }): Entry[] {
    const entries = [];
    for (let at = after; at < through; at += 1)
      entries.push(this.translation.toCoreEntry(this.options.id, at + 1, log[at]));
    return entries;
  }
}

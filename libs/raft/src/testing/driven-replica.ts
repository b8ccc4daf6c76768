import { encodeConfiguration, type Member, type MembershipChange } from '../configuration.js';
import type { Effects, RaftStatus, ReadAnswer } from '../effect.js';
import type { Entry, Snapshot } from '../entry.js';
import { toLogIndex, toReplicaId, toTerm, type LogIndex, type ReplicaId } from '../ids.js';
import type { Input } from '../input.js';
import { invariant } from '../invariant.js';
import type { AppendResponse, Envelope, HeartbeatResponse, Message, ResponseMessage } from '../message.js';
import { parseRaftOptions, type RaftOptions } from '../options.js';
import { createRaft, entriesOf, nextDeadline, statusOf, step, type Raft } from '../raft.js';
import type { TraceEvent } from '../trace.js';
import { bytesOf } from './text-bytes.js';
import { appendRequest, appendSuccess, messageFrom } from './messages.js';

/** The options of a `DrivenReplica`. */
export interface DrivenOptions {
  /**
   * The names of all voters, with this replica first. By default, their priorities decrease in this order. The default
   * is a, b, c.
   */
  readonly voters?: readonly string[];
  /** Priority of each voter, in the same order. */
  readonly priorities?: readonly number[];
  /** The id of the log store on which the replica runs. */
  readonly storeId?: number;
  /** If true, the replica is not one of the voters, and waits to be added to the group. */
  readonly joining?: boolean;
  readonly term?: number;
  readonly votedFor?: string;
  /** The stored log. Each element is either an entry or just the term of an entry. */
  readonly log?: readonly (number | Entry)[];
  readonly snapshot?: Snapshot;
  readonly raft?: Partial<Omit<RaftOptions, 'id' | 'voters' | 'seed'>>;
  readonly seed?: number;
  /**
   * If true (the default), every batch is reported as durable immediately. If false, batches become durable only when
   * the test calls `persistAll`.
   */
  readonly instantDisk?: boolean;
}

/**
 * A single replica that a test drives step by step. The test plays the part of all other replicas: it delivers their
 * messages, advances the clock, and inspects what the replica sends.
 *
 * @example
 * ```ts
 * const a = new DrivenReplica(); // The voters are a, b and c.
 * a.becomeLeader();
 * a.propose('x');
 * a.confirmAppend('b');
 * ```
 */
export class DrivenReplica {
  readonly raft: Raft;
  readonly peers: readonly ReplicaId[];
  now = 0;
  /** The messages that the replica has sent, in order. One that waits for a disk write is added after that write. */
  readonly sent: Envelope[] = [];
  readonly committed: Entry[] = [];
  readonly reads: ReadAnswer[] = [];
  readonly restored: Snapshot[] = [];
  readonly trace: TraceEvent[] = [];
  last: Effects | undefined;
  private readonly instantDisk: boolean;
  private issued = 0;
  private deferred: (Envelope & { readonly after: number })[] = [];
  private lastRequestId = 1_000_000;

  constructor(options: DrivenOptions = {}) {
    const names = options.voters ?? ['a', 'b', 'c'];
    const voters = names.map((name, offset) => ({
      id: toReplicaId(name),
      priority: options.priorities?.[offset] ?? names.length - offset,
    }));
    const id = toReplicaId(names[0] ?? 'a');
    const entries = entriesFrom(options.log ?? [], (options.snapshot?.index ?? 0) + 1);
    const term = options.term ?? entries[entries.length - 1]?.term ?? options.snapshot?.term ?? 0;
    const votedFor = options.votedFor === undefined ? undefined : toReplicaId(options.votedFor);
    this.peers = voters.map((voter) => voter.id).filter((peer) => peer !== id);
    this.instantDisk = options.instantDisk ?? true;
    const parsed = parseRaftOptions({
      commitNoticeDelayMs: 0,
      priorityTakeoverStableMs: 0,
      ...options.raft,
      id,
      voters: options.joining === true ? voters.slice(1) : voters,
      joining: options.joining ?? false,
      seed: options.seed ?? 1,
    });
    const { storeId } = options;
    const hardState = { term: toTerm(term), votedFor };
    this.raft = createRaft(parsed, { hardState, snapshot: options.snapshot, entries, storeId }, 0);
  }

  get status(): RaftStatus {
    return statusOf(this.raft);
  }

  /** The term of each entry in memory. */
  get logTerms(): readonly number[] {
    const { firstLogIndex, lastLogIndex } = this.status;
    return entriesOf(this.raft, firstLogIndex, (lastLogIndex + 1) as LogIndex).map((entry) => entry.term);
  }

  give(input: Input): Effects {
    const effects = step(this.raft, input, this.now);
    this.last = effects;
    this.sent.push(...effects.send);
    this.deferred.push(...effects.sendAfterPersist);
    this.committed.push(...effects.committed);
    this.reads.push(...effects.reads);
    if (effects.restore !== undefined) this.restored.push(effects.restore);
    this.trace.push(...effects.trace);
    if (effects.persist !== undefined) this.issued = effects.persist.sequence;
    if (effects.persist !== undefined && this.instantDisk) this.persistAll();
    return effects;
  }

  persistAll(): Effects {
    const due = this.deferred;
    this.deferred = [];
    this.sent.push(...due);
    return this.give({ kind: 'persisted', sequence: this.issued });
  }

  /**
   * Delivers a message to the replica.
   *
   * @returns The replica's response, if it sent one.
   */
  receive(from: string, message: Message): ResponseMessage | undefined {
    const before = this.sent.length;
    this.give(messageFrom(from, message));
    const responses = this.sent
      .slice(before)
      .filter((envelope) => envelope.to === from && envelope.message.requestId === message.requestId);
    return responses
      .map((envelope) => envelope.message)
      .find((sent): sent is ResponseMessage => sent.kind.endsWith('Response'));
  }

  append(
    from: string,
    about: {
      term: number;
      prev: readonly [index: number, term: number];
      entries?: readonly (number | Entry)[];
      commit?: number;
    },
  ): AppendResponse {
    const request = { requestId: this.foreignRequestId(), term: about.term };
    const entries = entriesFrom(about.entries ?? [], about.prev[0] + 1);
    const response = this.receive(from, appendRequest(request, entries, about.prev, about.commit));
    invariant(response?.kind === 'appendResponse', 'a durable append gets a response');
    return response;
  }

  heartbeat(from: string, about: { term: number; commit?: number }): HeartbeatResponse {
    const response = this.receive(from, {
      kind: 'heartbeatRequest',
      requestId: this.foreignRequestId(),
      term: toTerm(about.term),
      commitIndex: toLogIndex(about.commit ?? 0),
    });
    invariant(response?.kind === 'heartbeatResponse', 'a heartbeat gets a response immediately');
    return response;
  }

  /**
   * Delivers a RequestVote request to the replica.
   *
   * @returns Whether the vote was granted, or undefined if the response is waiting for the disk.
   */
  vote(
    from: string,
    about: { term: number; last: readonly [index: number, term: number]; transfer?: boolean },
  ): boolean | undefined {
    const response = this.receive(from, {
      kind: 'voteRequest',
      requestId: this.foreignRequestId(),
      term: toTerm(about.term),
      lastLogIndex: toLogIndex(about.last[0]),
      lastLogTerm: toTerm(about.last[1]),
      leadershipTransfer: about.transfer ?? false,
    });
    return response?.kind === 'voteResponse' ? response.granted : undefined;
  }

  preVote(from: string, about: { term: number; last: readonly [index: number, term: number] }): boolean | undefined {
    const response = this.receive(from, {
      kind: 'preVoteRequest',
      requestId: this.foreignRequestId(),
      term: toTerm(about.term),
      lastLogIndex: toLogIndex(about.last[0]),
      lastLogTerm: toTerm(about.last[1]),
    });
    return response?.kind === 'preVoteResponse' ? response.granted : undefined;
  }

  timeoutNow(from: string, term: number): void {
    this.receive(from, { kind: 'timeoutNowRequest', requestId: this.foreignRequestId(), term: toTerm(term) });
  }

  wait(durationMs: number): void {
    this.now += durationMs;
  }

  /** Advances the clock to the replica's next deadline, and gives the replica a `tick` input. */
  tick(): Effects {
    this.now = Math.max(this.now, nextDeadline(this.raft));
    const effects = this.give({ kind: 'tick' });
    invariant(nextDeadline(this.raft) > this.now, () => `a driver would tick without end at ${this.now}`);
    return effects;
  }

  /** Returns all sent messages of one kind, oldest first. If `to` is given, only messages to that peer are returned. */
  messages<K extends Message['kind']>(kind: K, to?: string): readonly Extract<Message, { kind: K }>[] {
    const envelopes = this.sent.filter(
      (envelope) => envelope.message.kind === kind && (to === undefined || envelope.to === to),
    );
    return envelopes.map((envelope) => envelope.message as Extract<Message, { kind: K }>);
  }

  latest<K extends Message['kind']>(kind: K, to: string): Extract<Message, { kind: K }> {
    const message = this.messages(kind, to).at(-1);
    invariant(message !== undefined, () => `no ${kind} was sent to ${to}`);
    return message;
  }

  /** Delivers a peer's response to the latest PreVote or RequestVote request that was sent to it. */
  answer(peer: string, kind: 'preVote' | 'vote', granted: boolean, storeId?: number): void {
    const { requestId } = this.latest(`${kind}Request`, peer);
    this.receive(peer, { kind: `${kind}Response`, requestId, term: this.status.term, granted, storeId });
  }

  /**
   * Runs an election in which every peer grants its vote. Afterwards, the peers have not acknowledged any entries yet.
   */
  becomeLeader(): void {
    this.tick();
    for (const peer of this.peers) if (this.status.role === 'preCandidate') this.answer(peer, 'preVote', true);
    for (const peer of this.peers) if (this.status.role === 'candidate') this.answer(peer, 'vote', true);
    invariant(this.status.role === 'leader', () => `every peer voted, but the role is ${this.status.role}`);
  }

  /** Delivers a peer's successful response to the latest AppendEntries request that was sent to it. */
  confirmAppend(peer: string, storeId?: number): Effects | undefined {
    const request = this.latest('appendRequest', peer);
    this.receive(peer, { ...appendSuccess(request, request.prevLogIndex + request.entries.length), storeId });
    return this.last;
  }

  confirmHeartbeat(peer: string, storeId?: number): Effects | undefined {
    const { requestId, term } = this.latest('heartbeatRequest', peer);
    this.receive(peer, { kind: 'heartbeatResponse', requestId, term, storeId });
    return this.last;
  }

  propose(...texts: readonly string[]): Effects {
    return this.give({
      kind: 'propose',
      proposals: texts.map((text, offset) => ({ id: offset + 1, data: bytesOf(text) })),
    });
  }

  changeMembership(change: MembershipChange): Effects {
    return this.give({ kind: 'changeMembership', id: 1, change });
  }

  private foreignRequestId(): number {
    this.lastRequestId += 1;
    return this.lastRequestId;
  }
}

function entriesFrom(log: readonly (number | Entry)[], from: number): readonly Entry[] {
  return log.flatMap((each, offset) => (typeof each === 'number' ? logOf([each], from + offset) : [each]));
}

/** Creates a membership entry. Each member is a voter unless it specifies another `kind`. */
export function configurationEntry(
  at: { readonly index: number; readonly term: number },
  members: readonly (Pick<Member, 'id'> & Partial<Member>)[] | readonly string[],
): Entry {
  const full = members.map((member): Member => {
    const about = typeof member === 'string' ? { id: toReplicaId(member) } : member;
    return { kind: 'voter', priority: 1, storeId: 0, context: '', ...about };
  });
  const data = encodeConfiguration({ members: full });
  return { index: toLogIndex(at.index), term: toTerm(at.term), kind: 'membership', data };
}

/**
 * Creates consecutive entries with the given terms, starting at index `from`. The data of each entry contains its index
 * and term.
 */
export function logOf(terms: readonly number[], from = 1): readonly Entry[] {
  return terms.map((term, offset) => ({
    index: toLogIndex(from + offset),
    term: toTerm(term),
    kind: 'command',
    data: bytesOf(`${from + offset}@${term}`),
  }));
}

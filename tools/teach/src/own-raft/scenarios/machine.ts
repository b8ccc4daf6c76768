import type { Prng } from '@quorumkit/raft/testing';
import { NodeRules } from '../adapter/node-rules.js';
import { entriesText, describePaperMessage } from '../adapter/describe-paper-message.js';
import { checkEntry, checkMessage, checkNode, checkProposed, checkState, shown } from '../adapter/shapes.js';
import type { StudentProgram } from '../adapter/student-core.js';
import { broken } from '../broken.js';
import type { Message, PersistentState, RaftNode } from '../starter/raft-node.js';

export const tickMs = 10;
export const heartbeatMs = 20;
export const electionTimeoutMs = 300;

const sentPerCallMax = 1000;

export interface Surroundings {
  readonly program: StudentProgram;
  readonly prng: Prng;
  send(from: string, to: string, json: string): void;
  /** Called after every call of a method of the student's Raft node. */
  changed(machine: Machine): void;
}

/** A student's Raft node from one start until it stops. Its clock moves only when the test scenario advances it. */
export class Machine {
  readonly node: RaftNode;
  /** Not 0, so that a timestamp field that starts at 0 means "long ago", as it does with a real clock. */
  now = 100_000;
  heardLeaderAt = -Infinity;
  /** The last votedFor saved in each term, which a crash would have restored until a later term was saved. */
  readonly savedVotes = new Map<number, string | null>();
  private readonly rules: NodeRules;
  private ledTerm = 0;
  private sentInCall = 0;

  constructor(
    readonly id: string,
    private readonly peers: readonly string[],
    public disk: PersistentState,
    private readonly around: Surroundings,
  ) {
    this.rules = new NodeRules(id, peers.length + 1);
    this.node = around.program.call(
      () => `createNode() of ${id}`,
      () =>
        around.program.createNode({
          id,
          peers: [...peers],
          heartbeatMs,
          electionTimeoutMs,
          saved: structuredClone(disk),
          now: () => this.now,
          // At least 0.2, so that the node's random election timeout exceeds the minimum, which scenarios wait out.
          random: () => 0.2 + 0.8 * around.prng.next(),
          send: (to, message) => this.send(to, message),
          save: (state) => this.save(state),
        }),
    );
    checkNode(id, this.node);
    const { currentTerm, log, role } = this.node;
    if (currentTerm >= disk.currentTerm && log.length === disk.log.length && (role !== 'leader' || peers.length === 0))
      return;
    broken(
      'State Survives Restarts',
      `${id} starts as ${role} in term ${currentTerm} with ${log.length} entries, but host.saved has term ${disk.currentTerm} and ${disk.log.length} entries`,
    );
  }

  tick(): void {
    this.now += tickMs;
    this.call('tick()', () => this.node.tick());
  }

  receive(from: string, message: Message): void {
    if (message.type === 'AppendEntries') this.heardLeaderAt = this.now;
    this.rules.receiving(this.node, from, message);
    this.call(`receive('${from}', ${describePaperMessage(message).text})`, () => this.node.receive(from, message));
  }

  propose(command: string): void {
    const term = this.node.currentTerm;
    this.call(`propose('${command}')`, () => this.node.propose(command));
    checkProposed(this.id, this.node, { term, command });
  }

  private call(what: string, run: () => unknown): void {
    const { id, node, rules } = this;
    this.sentInCall = 0;
    this.around.program.call(() => `${id}.${what}`, run);
    checkNode(id, node);
    for (const [offset, entry] of node.log.entries()) checkEntry(id, offset + 1, entry);
    this.around.changed(this);
    if (node.role === 'leader' && this.ledTerm !== node.currentTerm) rules.elected((this.ledTerm = node.currentTerm));
    rules.returned(node);
  }

  private send(to: string, message: Message): void {
    const { id } = this;
    if (!this.peers.includes(to)) broken('Interface', `${id} sends to ${shown(to)}, which is not one of host.peers`);
    checkMessage(id, message);
    if (++this.sentInCall > sentPerCallMax)
      broken('No Flood', `${id} sends over ${sentPerCallMax} messages in one call`);
    this.around.send(id, to, JSON.stringify(message));
    this.rules.sending(message);
    const unsaved = this.unsavedBasisOf(to, message);
    if (unsaved !== undefined)
      broken(
        'Persisted Before Sent',
        `${id} sends ${describePaperMessage(message).text}, but has not saved ${unsaved}. Its disk has term ${this.disk.currentTerm}, votedFor ${this.disk.votedFor} and the log ${entriesText(this.disk.log)}`,
      );
  }

  private unsavedBasisOf(to: string, message: Message): string | undefined {
    const { currentTerm, votedFor, log } = this.disk;
    const isGrant = message.type === 'RequestVoteReply' && message.voteGranted;
    const isSuccess = message.type === 'AppendEntriesReply' && message.success;
    if (!isGrant && !isSuccess && message.type !== 'RequestVote') return undefined;
    if (currentTerm < message.term) return `term ${message.term}`;
    if (message.type !== 'AppendEntriesReply') return votedFor === (isGrant ? to : this.id) ? undefined : 'its vote';
    const entry = this.node.log[message.matchIndex - 1];
    return entry === undefined || log[message.matchIndex - 1]?.term === entry.term
      ? undefined
      : `entry ${message.matchIndex} of term ${entry.term}`;
  }

  private save(state: PersistentState): void {
    checkState(this.id, state);
    const log = Array.from(state.log, (entry, offset) => {
      checkEntry(this.id, offset + 1, entry);
      return { term: entry.term, command: entry.command };
    });
    this.disk = { currentTerm: state.currentTerm, votedFor: state.votedFor, log };
    this.savedVotes.set(state.currentTerm, state.votedFor);
  }
}

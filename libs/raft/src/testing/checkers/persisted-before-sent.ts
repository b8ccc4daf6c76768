import type { Envelope } from '../../message.js';
import type { SimulatedDisk } from '../simulated-disk.js';
import { PropertyViolation } from './checker.js';

/**
 * Checks that a replica updates its persistent state on stable storage before it responds (Raft figure 2). When a
 * message is sent, the state on which it depends must be on the sender's disk: the term, a granted or requested vote,
 * and any acknowledged entries.
 */
export class PersistedBeforeSent {
  constructor(private readonly diskOf: (id: string) => SimulatedDisk) {}

  observeSent({ from, to, message }: Envelope): void {
    switch (message.kind) {
      case 'voteRequest':
        return this.checkVote(from, from, message.term);
      case 'voteResponse':
        if (message.granted) this.checkVote(from, to, message.term);
        return;
      case 'appendResponse':
        if (message.matchIndex !== undefined) this.checkEntries(from, message.matchIndex, message.term);
        return;
      case 'snapshotResponse':
      case 'appendRequest':
      case 'heartbeatRequest':
        return this.checkTerm(from, message.term);
      default:
        // Pre-votes and heartbeat responses do not depend on durable state. `RaftState.sendImmediately` explains why.
        return;
    }
  }

  private checkTerm(from: string, term: number): void {
    const stored = this.diskOf(from).hardState.term;
    if (stored < term) this.fail(`${from} speaks in term ${term}, its disk knows term ${stored}`);
  }

  private checkVote(from: string, candidate: string, term: number): void {
    const { hardState } = this.diskOf(from);
    if (hardState.term > term || (hardState.term === term && hardState.votedFor === candidate)) return;
    const stored = `term ${hardState.term}, vote for ${hardState.votedFor ?? 'nobody'}`;
    this.fail(`${from} votes for ${candidate} in term ${term}, its disk has ${stored}`);
  }

  private checkEntries(from: string, matchIndex: number, term: number): void {
    this.checkTerm(from, term);
    const { lastIndex } = this.diskOf(from);
    // A later leader may have truncated the acknowledged entries. In that case, the term on disk is later too.
    if (matchIndex > lastIndex && this.diskOf(from).hardState.term === term) {
      this.fail(`${from} confirms entry ${matchIndex}, its disk ends at ${lastIndex}`);
    }
  }

  private fail(detail: string): never {
    throw new PropertyViolation('Persisted Before Sent', detail);
  }
}

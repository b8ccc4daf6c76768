import type { AcceptedProposal, ReadAnswer, RejectedProposal } from '@quorumkit/raft/internal';
import type { LeaderError, NotLeaderError } from '../../primitives/errors/leader-errors.js';
import { rejectionError } from '../../primitives/errors/rejection-error.js';
import { Waits } from './waits.js';
import { Flights, type ProposalEnd } from './flights.js';
import { ReadRounds } from './read-rounds.js';

export interface CallerSettings {
  readonly readsMax: number;
  readonly waitsMax: number;
  /** The Raft core's limit on uncommitted bytes. It is reported in the error when the core rejects a proposal. */
  readonly maxUncommittedBytes: number;
  readonly now: () => number;
  readonly notLeader: () => NotLeaderError;
  readonly proposalEnded: (end: ProposalEnd, durationMs: number) => void;
}

/**
 * Tracks all callers that wait on one replica: proposals, reads and waits. Each has a deadline and is settled exactly
 * once.
 */
export class Callers {
  readonly flights: Flights;
  readonly reads: ReadRounds;
  /** The callers that wait until the entry at an index has been applied. */
  readonly waits: Waits<void>;

  constructor(private readonly settings: CallerSettings) {
    this.flights = new Flights(settings.now, settings.proposalEnded);
    this.reads = new ReadRounds(settings.readsMax);
    this.waits = new Waits({ name: 'waitsMax', max: settings.waitsMax }, (index) => `index ${index} to be applied`);
  }

  get nextDeadline(): number {
    return Math.min(this.flights.nextDeadline, this.reads.nextDeadline, this.waits.nextDeadline);
  }

  /** Records that the Raft core appended these proposals. */
  accepted(proposals: readonly AcceptedProposal[]): void {
    for (const { id, index, term } of proposals) this.flights.appended(id, index, term);
  }

  /** Rejects proposals that the Raft core did not append. They certainly have no effect. */
  rejected(proposals: readonly RejectedProposal[]): void {
    for (const proposal of proposals) this.flights.rejectProposal(proposal.id, rejectionError(proposal, this.settings));
  }

  /** Resolves or rejects the linearizable reads in `results`, depending on whether Raft confirmed leadership. */
  readsResolved(results: readonly ReadAnswer[]): void {
    for (const { id, index, term } of results) {
      if (index === undefined) this.reads.refused(id, this.settings.notLeader());
      else this.reads.confirmed(id, { index, term });
    }
  }

  expire(now: number): void {
    this.flights.expire(now);
    this.reads.expire(now);
    this.waits.expire(now);
  }

  /**
   * Rejects all callers because the replica has stopped. Appended proposals are indeterminate. All other calls had no
   * effect.
   */
  abandon(stopped: LeaderError): void {
    this.flights.abandon('stopped', undefined);
    this.reads.abandon(stopped);
    this.waits.abandon(stopped);
  }
}

import type { RaftStatus } from '@quorumkit/raft';
import type { Leadership } from './leadership.js';

/**
 * Decides when an elected leader may serve. A leader must not start serving before it has applied the entries of
 * earlier terms, or while it is transferring leadership.
 */
export class Candidacy {
  private open = false;
  private handingOver = false;
  /**
   * The term in which this replica leads, and the commit index at the time when that term's first entry was committed.
   */
  private leads: { readonly term: number; readonly readyAt: number } | undefined;

  constructor(
    private readonly leadership: Leadership,
    private readonly appliedIndex: () => number,
  ) {}

  /** The term in which this replica leads and has applied everything from earlier terms, whether or not it serves. */
  get termLed(): number | undefined {
    return this.leads !== undefined && this.appliedIndex() >= this.leads.readyAt ? this.leads.term : undefined;
  }

  /** Allows this replica to serve whenever it is the leader, until `withdraw` is called. */
  admit(): void {
    this.open = true;
    this.reconsider();
  }

  statusChanged({ role, term, committedInTerm, commitIndex, transferringTo }: RaftStatus): void {
    this.handingOver = transferringTo !== undefined;
    if (role !== 'leader' || this.leads?.term !== term) this.leads = undefined;
    if (role === 'leader' && committedInTerm) this.leads ??= { term, readyAt: commitIndex };
    this.reconsider();
  }

  /** Re-evaluates whether this replica may serve. Call it whenever more entries have been applied. */
  reconsider(): void {
    this.leadership.setDesiredTerm(this.open && !this.handingOver ? this.termLed : undefined);
  }

  withdraw(): void {
    this.open = false;
    this.reconsider();
  }
}

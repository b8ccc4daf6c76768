import type { GroupProposal as Proposal } from '../../group/runtime/group-driver.js';

const batchEntriesMax = 4096;

export class ProposalQueue {
  private waiting: Proposal[] = [];
  private sum = 0;

  constructor(private readonly limits: { readonly batchBytesMax: number; readonly queueBytesMax: number }) {}

  get bytes(): number {
    return this.sum;
  }

  get isEmpty(): boolean {
    return this.waiting.length === 0;
  }

  /** Adds a proposal, or returns false if it would exceed the queue's size limit. */
  offer(proposal: Proposal): boolean {
    if (this.sum + proposal.data.length > this.limits.queueBytesMax) return false;
    this.waiting.push(proposal);
    this.sum += proposal.data.length;
    return true;
  }

  /**
   * Dequeues as many proposals as fit into one write to the log. The first is included even if it is too large. One
   * that takes rows of the inbox has a write to itself, because that write may fail.
   */
  next(): readonly Proposal[] {
    let count = 0;
    let bytes = 0;
    for (const { data, options } of this.waiting) {
      const isApart = (options?.taken ?? this.waiting[0]?.options?.taken) !== undefined;
      if (count === batchEntriesMax || (count > 0 && (isApart || bytes + data.length > this.limits.batchBytesMax)))
        break;
      bytes += data.length;
      count++;
    }
    this.sum -= bytes;
    return this.waiting.splice(0, count).filter(({ isWithdrawn }) => !isWithdrawn?.());
  }

  clear(): readonly Proposal[] {
    const { waiting } = this;
    this.waiting = [];
    this.sum = 0;
    return waiting;
  }
}

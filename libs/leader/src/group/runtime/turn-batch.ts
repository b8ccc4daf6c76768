import type { Clock } from '../../primitives/clock.js';
import type { GroupProposal as Proposal } from './group-driver.js';

/**
 * Batches the proposals and reads of one turn of the event loop, so that they share one append and one quorum round.
 */
export class TurnBatch {
  private proposals: Proposal[] = [];
  private scheduled = false;

  constructor(
    private readonly clock: Clock,
    private readonly flush: (proposals: readonly Proposal[]) => void,
  ) {}

  propose(proposal: Proposal): void {
    this.proposals.push(proposal);
    this.schedule();
  }

  /** Calls `flush` at the end of this turn of the event loop, even if there are no proposals. */
  schedule(): void {
    if (this.scheduled) return;
    this.scheduled = true;
    this.clock.defer(() => {
      this.scheduled = false;
      const { proposals } = this;
      this.proposals = [];
      this.flush(proposals.filter(({ isWithdrawn }) => !isWithdrawn?.()));
    });
  }
}

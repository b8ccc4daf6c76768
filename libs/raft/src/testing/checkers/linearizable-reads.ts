import type { Observation } from '../simulated-replica.js';
import { PropertyViolation, type Checker } from './checker.js';

/**
 * Checks that the index returned for a read covers every entry that was committed on any replica when the read was
 * requested (dissertation §6.4).
 */
export class LinearizableReads implements Checker {
  private readonly committedAtRequest = new Map<number, number>();
  answered = 0;

  constructor(private readonly committed: () => number) {}

  asked(id: number): void {
    this.committedAtRequest.set(id, this.committed());
  }

  observe({ replica, effects }: Observation): void {
    for (const { id, index } of effects.reads) {
      const required = this.committedAtRequest.get(id);
      if (required === undefined) throw new PropertyViolation('Linearizable Reads', `read ${id} was completed twice`);
      this.committedAtRequest.delete(id);
      if (index === undefined) continue;
      this.answered += 1;
      if (index < required) {
        throw new PropertyViolation(
          'Linearizable Reads',
          `${replica.id} returns ${index}, but ${required} was committed when the read began`,
        );
      }
    }
  }
}

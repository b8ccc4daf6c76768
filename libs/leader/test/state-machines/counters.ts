import type { CommittedEntry, StateMachine } from '../../src/group/replicated-log/state-machine.js';
import { ReplicatedStateMachine } from '../../src/nest/decorators/replicated-state-machine.decorator.js';

/** The state of a counter, and its snapshots. A subclass adds `apply`. */
export class Total {
  total = 0;

  snapshot(): number {
    return this.total;
  }

  restore(snapshot: unknown): void {
    this.total = snapshot as number;
  }
}

/** Adds each command, which is a number, to the total. */
@ReplicatedStateMachine('counter')
export class Counter extends Total implements StateMachine<number, number> {
  apply({ command }: CommittedEntry<number>): number {
    return (this.total += command);
  }
}

/** Counts the commands, whatever they contain. */
@ReplicatedStateMachine('counter')
export class CommandCounter extends Total implements StateMachine {
  apply(): number {
    return ++this.total;
  }
}

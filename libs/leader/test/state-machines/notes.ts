import type { CommittedEntry, StateMachine } from '../../src/group/replicated-log/state-machine.js';

/** A state machine for tests. It appends each command's text to a list and returns the new length of the list. */
export class Notes implements StateMachine {
  notes: string[] = [];

  apply({ command }: CommittedEntry): number {
    return this.notes.push(command as string);
  }

  snapshot(): unknown {
    return this.notes;
  }

  restore(snapshot: unknown): void {
    this.notes = [...(snapshot as string[])];
  }
}

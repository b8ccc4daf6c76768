import { ReplicatedStateMachine } from '../../src/nest/decorators/replicated-state-machine.decorator.js';
import type { CommittedEntry, SnapshotParts, StateMachine } from '../../src/group/replicated-log/state-machine.js';

export const notesPerPage = 20;

/** A test state machine that groups texts into pages. Full pages never change, so each is its own snapshot part. */
@ReplicatedStateMachine('diary')
export class Diary implements StateMachine<string, number> {
  pages: Buffer[] = [];
  notes: string[] = [];
  notesInLastSnapshot = 0;

  get text(): string {
    return Buffer.concat([...this.pages, Buffer.from(this.notes.join(''))]).toString();
  }

  apply({ command }: CommittedEntry<string>): number {
    this.notes.push(command);
    if (this.notes.length === notesPerPage) this.pages.push(Buffer.from(this.notes.splice(0).join('')));
    return this.pages.length;
  }

  snapshot(parts?: SnapshotParts): unknown {
    if (parts === undefined) throw new Error('this diary has parts');
    this.notesInLastSnapshot = this.pages.length * notesPerPage + this.notes.length;
    return { pages: this.pages.map((page) => parts.keep(page)), notes: this.notes };
  }

  restore(snapshot: unknown, parts?: SnapshotParts): void {
    const { pages, notes } = snapshot as { pages: string[]; notes: string[] };
    this.pages = pages.map((name) => Buffer.from(parts?.read(name) ?? []));
    this.notes = [...notes];
  }
}

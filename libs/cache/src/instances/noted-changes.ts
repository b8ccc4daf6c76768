import type { CacheKey } from '../core/cache-key.js';
import { leaseMs, type OpenChange } from './messages.js';

interface Note {
  readonly keys: readonly CacheKey[];
  readonly heardAt: number;
  isSilent: boolean;
}

/** The leader's list of changes under way: it invalidates for an instance that dies between its commit and telling of it. */
export class NotedChanges {
  private readonly notes = new Map<string, Note>();

  constructor(private readonly changeMs: number) {}

  heard({ id, keys }: OpenChange, now: number): void {
    this.notes.set(id, { keys, heardAt: now, isSilent: false });
  }

  ended(id: string): void {
    this.notes.delete(id);
  }

  /** The keys of a change are due after a lease of silence, and again when it cannot commit any more. */
  takeDue(now: number): readonly CacheKey[] {
    const due: CacheKey[] = [];
    for (const [id, note] of this.notes) {
      const isSilent = now >= note.heardAt + leaseMs;
      const isOver = now >= note.heardAt + this.changeMs;
      if (isOver || (isSilent && !note.isSilent)) due.push(...note.keys);
      note.isSilent = isSilent;
      if (isOver) this.notes.delete(id);
    }
    return due;
  }
}

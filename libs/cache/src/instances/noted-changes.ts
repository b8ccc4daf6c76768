import type { CacheKey } from '../core/cache-key.js';
import { leaseMs, type OpenChange } from './messages.js';

interface Note {
  readonly keys: readonly CacheKey[];
  readonly receivedAt: number;
  isSilent: boolean;
}

/**
 * The leader's record of the writes in flight. It lets the leader invalidate the keys of an instance that crashes
 * between its commit and its invalidation.
 */
export class NotedChanges {
  private readonly notes = new Map<string, Note>();

  constructor(private readonly changeMs: number) {}

  record({ id, keys }: OpenChange, now: number): void {
    this.notes.set(id, { keys, receivedAt: now, isSilent: false });
  }

  ended(id: string): void {
    this.notes.delete(id);
  }

  /**
   * Returns the keys of unfinished writes that must be invalidated now, in case the writer has crashed. They are due
   * one lease duration after the writer's last report, and again after `changeMs`, when it can no longer commit.
   */
  takeDue(now: number): readonly CacheKey[] {
    const due: CacheKey[] = [];
    for (const [id, note] of this.notes) {
      const isSilent = now >= note.receivedAt + leaseMs;
      const isOver = now >= note.receivedAt + this.changeMs;
      if (isOver || (isSilent && !note.isSilent)) due.push(...note.keys);
      note.isSilent = isSilent;
      if (isOver) this.notes.delete(id);
    }
    return due;
  }
}

import type { Fence } from '../../group/election/election.js';
import type { FenceStore } from './fence-store.js';
import { rejectFence, termJumpMaxDefault } from './reject-fence.js';

/**
 * Remembers the highest term seen for each group in memory only, so the first call after a restart sets it again. It is
 * meant for tests and for services whose calls are idempotent anyway. Use `DurableFences` if the terms must survive a
 * restart.
 */
export class FenceMemory implements FenceStore {
  private readonly seen = new Map<string, number>();
  private readonly termJumpMax: number;

  /** @param options - See `FencesModuleOptions`. */
  constructor({ termJumpMax = termJumpMaxDefault }: { readonly termJumpMax?: number } = {}) {
    this.termJumpMax = termJumpMax;
  }

  /** @throws `StaleFenceError` or `ImplausibleFenceError`, as described in `FenceStore`. */
  admit(fence: Fence): void {
    rejectFence(fence, { highest: this.highest(fence.group), termJumpMax: this.termJumpMax });
    this.seen.set(fence.group, fence.term);
  }

  highest(group: string): number {
    return this.seen.get(group) ?? 0;
  }
}

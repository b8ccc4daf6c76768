import type { Fence } from '../../group/election/election.js';
import type { FenceStore } from './fence-store.js';
import { SeenTerms } from './seen-terms.js';

/**
 * Remembers the highest term seen for each group in memory only, so the first call after a restart sets it again. It is
 * meant for tests and for services whose calls are idempotent anyway. Use `DurableFences` if the terms must survive a
 * restart.
 */
export class FenceMemory implements FenceStore {
  private readonly seen: SeenTerms;

  /** @param options - See `FencesModuleOptions`. */
  constructor({ termJumpMax }: { readonly termJumpMax?: number } = {}) {
    this.seen = new SeenTerms(termJumpMax);
  }

  /** @throws `StaleFenceError` or `ImplausibleFenceError`, as described in `FenceStore`. */
  admit(fence: Fence): void {
    this.seen.admit(fence);
  }

  highest(group: string): number {
    return this.seen.get(group) ?? 0;
  }
}

import type { Fence } from '../../group/election/election.js';

/**
 * Remembers the highest term seen for each group. `DurableFences` stores the terms on disk, and `FenceMemory` only in
 * memory.
 */
export interface FenceStore {
  /**
   * Resolves, or returns, when the call that carries this fencing token may be served. At that point, no higher term
   * has been seen, and this term will be remembered.
   *
   * The method trusts any plausible term, so the caller must already have been authenticated.
   *
   * @throws `StaleFenceError` if a higher term of the group has been seen.
   * @throws `ImplausibleFenceError` if the term is too far above the highest term seen. Such a term is not remembered.
   */
  admit(fence: Fence): void | Promise<void>;
  /** Returns the highest term seen for the group, or 0 if none has been seen. */
  highest(group: string): number;
}

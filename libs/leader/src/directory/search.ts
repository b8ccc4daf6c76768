import type { Leader } from './directory-options.js';
import type { TermFloor } from './term-floor.js';

/** A strategy with which `LeaderDirectory`, a client outside the group, finds the group's leader. */
export interface Search {
  /**
   * Resolves to an acceptable leader, or to undefined if the search is cancelled.
   *
   * @param floor - Leaders of a lower term are reported to it, and are otherwise ignored.
   * @param beginRound - Called when a round of status requests begins, so the responses of that round are at least as
   * recent as the call. It returns a test of whether a leader that this round finds is acceptable.
   * @param suspect - Returns the id of the leader that the directory suspects to have failed, if any.
   */
  find(
    floor: TermFloor,
    beginRound: () => (leader: Leader) => boolean,
    suspect: () => string | undefined,
  ): Promise<Leader | undefined>;
  cancel(): void;
}

import type { Effects, RaftStatus } from '../effect.js';
import type { StoredState } from '../entry.js';
import type { LogIndex, Term } from '../ids.js';
import type { Input } from '../input.js';
import type { RaftOptions } from '../options.js';
import { createRaft, entryTerm, nextDeadline, statusOf, step, type Raft } from '../raft.js';

/** The Raft inside one simulated process: this library's, or another that is to meet the same schedules and checkers. */
export interface SimulatedCore {
  /** Present for this library's core. Checkers of its inner state pass over other cores. */
  readonly raft?: Raft;
  /** True during a synchronous write: inputs wait until the core has been given `persisted`. */
  readonly isBlocked?: boolean;
  step(input: Input, now: number): Effects;
  status(): RaftStatus;
  nextDeadline(): number;
  termAt(index: LogIndex): Term | undefined;
}

/** Called at every start of a process, with what its disk holds. */
export type StartCore = (options: RaftOptions, stored: StoredState, now: number) => SimulatedCore;

export const startLibraryCore: StartCore = (options, stored, startedAt) => {
  const raft = createRaft(options, stored, startedAt);
  return {
    raft,
    step: (input, now) => step(raft, input, now),
    status: () => statusOf(raft),
    nextDeadline: () => nextDeadline(raft),
    termAt: (index) => entryTerm(raft, index),
  };
};

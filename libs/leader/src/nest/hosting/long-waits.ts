import type { Election } from '../../group/election/election.js';

export const longWaitSeconds = 10;

/**
 * Calls `warn` once if a wait that has no timeout becomes long. Returns the function that ends the wait. It uses no
 * `Clock`, whose timers keep the process alive.
 */
export function warnOfLongWait(warn: () => void): () => void {
  // A test may switch between real and fake timers during the wait.
  const { setTimeout, clearTimeout } = globalThis;
  const timer = setTimeout(warn, longWaitSeconds * 1000).unref();
  return () => clearTimeout(timer);
}

/** Calls `warn` once for each long period without a leader, until the returned function is called. */
export function warnWhileLeaderless(election: Election, warn: () => void): () => void {
  let endWait: (() => void) | undefined;
  const subscription = election.leader$.subscribe((leader) => {
    endWait?.();
    endWait = leader === undefined ? warnOfLongWait(warn) : undefined;
  });
  return () => {
    subscription.unsubscribe();
    endWait?.();
  };
}

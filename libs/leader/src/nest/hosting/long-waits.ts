import type { Election } from '../../group/election/election.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';

export const longWaitSeconds = 10;
/** A deployment may start the instances that lead later than the others. */
export const unservedSeconds = 60;

/**
 * Calls `warn` once if a wait that has no timeout becomes long. Returns the function that ends the wait. It uses no
 * `Clock`, whose timers keep the process alive.
 */
export function warnOfLongWait(warn: () => void, seconds = longWaitSeconds): () => void {
  // A test may switch between real and fake timers during the wait.
  const { setTimeout, clearTimeout } = globalThis;
  const timer = setTimeout(warn, seconds * 1000).unref();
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

/**
 * For a member with `lead: false`, calls `warn` once for each long period in which no other member takes over. With
 * embedded Raft, such a member is elected and finds no successor.
 */
export function warnWhileUnserved(
  group: { readonly election: Election; readonly replica: GroupReplica | undefined },
  warn: () => void,
): () => void {
  let endWait: (() => void) | undefined;
  const wait = (): void => {
    // A failing server explains the missing leader, and has its own warning.
    endWait = warnOfLongWait(
      () => (group.replica?.ports.engine.serverProblem === undefined ? warn() : wait()),
      unservedSeconds,
    );
  };
  const subscription = group.election.leader$.subscribe((leader) => {
    const { sharedLog, nodeId } = group.replica?.config ?? {};
    endWait?.();
    if (leader === (sharedLog === undefined ? nodeId : undefined)) wait();
  });
  return () => {
    subscription.unsubscribe();
    endWait?.();
  };
}

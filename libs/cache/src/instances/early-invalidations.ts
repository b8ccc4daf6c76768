import type { Scheduler } from '../calls/scheduler.js';
import type { CallResponse, Call } from './messages.js';

// An instance of release 0.11.0 sends the only invalidation of a short write before the commit, with the time within
// which it commits. The receiver waits for that time, which makes it an ordinary invalidation.

const waitMsMax = 5;

/** @param clock - Must never run fast. It is read again after the timer, which can fire up to 1 ms early. */
export async function waitForCommits(clock: Scheduler, writes: readonly { readonly ms: number }[]): Promise<void> {
  const longestMs = writes.reduce((longest, { ms }) => Math.max(longest, ms), 0);
  const endsAt = clock.now() + Math.min(longestMs, waitMsMax);
  while (clock.now() < endsAt) await new Promise<void>((resolve) => clock.after(1, resolve));
}

export async function handleEarlyInvalidation(
  call: Extract<Call, { readonly kind: 'hold-off' }>,
  clock: Scheduler,
  handle: (call: Call) => Promise<CallResponse>,
): Promise<CallResponse> {
  const { change, session } = call;
  await Promise.all([handle({ kind: 'note', change }), waitForCommits(clock, [call])]);
  return handle({ kind: 'tell', keys: change.keys, ended: [], session });
}

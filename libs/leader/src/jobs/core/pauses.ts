import type { JobDraft } from './job-draft.js';
import type { EndedPause, JobState } from './job-record.js';

/** How many of its pauses a handler remembers. Beyond that, the oldest two count as one long pause. */
const pausesMax = 64;

/** Pauses a job. If it is already paused, the new pause replaces that one. */
export function pause(draft: JobDraft, hold: true | undefined): void {
  const { paused, isHeld, pausedAt } = draft.state;
  endPause(draft);
  // A pause without `hold` also drops the runs that an earlier pause has kept, so it begins when that one began.
  draft.set({ paused: true, isHeld: hold, pausedAt: paused && isHeld ? pausedAt : draft.now });
  dropWaiting(draft);
}

export function resume(draft: JobDraft): void {
  endPause(draft);
  dropWaiting(draft);
}

function endPause(draft: JobDraft): void {
  const { now, state } = draft;
  if (!state.paused) return;
  draft.missPaused();
  if (state.isHandler) {
    const ended = { from: state.pausedAt ?? 0, until: now, isHeld: state.isHeld };
    draft.set({ resumedAt: now, pauses: withPause(ended, state.pauses) });
  }
  if (state.isHeld) draft.set({ heldUntil: now });
  draft.set({ paused: false, isHeld: undefined, pausedAt: undefined });
}

/**
 * Applies a pause to a job's runs. The pauses of a `@LeaderJob` handler are not written to its schedules, so each
 * schedule picks them up here, even if they have ended in the meantime.
 */
export function settlePauses(draft: JobDraft, { hasRequests }: { readonly hasRequests: boolean }): void {
  const { handler, state } = draft;
  const resumedAt = handler?.resumedAt ?? Infinity;
  // Leave unaffected schedules unchanged, so that a `resume` does not rewrite all of them.
  const isAffected = hasRequests || state.open.length > 0 || draft.nextDueAt <= resumedAt;
  if (handler !== undefined && isAffected && resumedAt <= draft.now && resumedAt !== state.resumedAt) {
    for (const ended of pausesAfter(state.resumedAt, handler)) settleEndedPause(draft, ended);
    draft.set({ resumedAt });
  }
  dropWaiting(draft);
  // A stored job still has these fields if a release that predates them has resumed it.
  if (!state.paused && (state.isHeld ?? state.pausedAt) !== undefined)
    draft.set({ isHeld: undefined, pausedAt: undefined });
}

function dropWaiting(draft: JobDraft): void {
  if (draft.isPaused && !draft.isHeld) draft.endWaiting(() => true, 'paused');
}

function settleEndedPause(draft: JobDraft, { from, until, isHeld }: EndedPause): void {
  const keepsRuns = isHeld === true || (draft.state.paused && draft.isHeld);
  if (!keepsRuns) draft.endWaiting(({ dueAt, endedAt = dueAt }) => endedAt <= until, 'paused');
  if (!(keepsRuns && draft.isOnce)) draft.missBetween(from, until);
}

/** Returns the handler's pauses after the one that ended at `seenAt`. */
function pausesAfter(seenAt: number | undefined, handler: JobState): readonly EndedPause[] {
  const { pauses = [], resumedAt = 0, heldUntil } = handler;
  const unseen = pauses.slice(pauses.findLastIndex(({ until }) => until === seenAt) + 1);
  const from = pauses.at(-1)?.until ?? 0;
  // A job that was stored before `pauses` existed records only when its last pause ended.
  return from === resumedAt
    ? unseen
    : [...unseen, { from, until: resumedAt, isHeld: resumedAt === heldUntil || undefined }];
}

function withPause(ended: EndedPause, pauses: readonly EndedPause[] = []): readonly EndedPause[] {
  const [first, second, ...rest] = pauses;
  if (first === undefined || second === undefined || pauses.length < pausesMax) return [...pauses, ended];
  return [{ from: first.from, until: second.until, isHeld: first.isHeld && second.isHeld }, ...rest, ended];
}

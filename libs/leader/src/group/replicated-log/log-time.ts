/**
 * The readings of the leader's wall clock and monotonic clock when it proposes a command. They are stored in the entry.
 */
export interface TimeStamp {
  /** The wall clock time in ms since 1970. */
  readonly wallMs: number;
  readonly term: number;
  /** How long the proposer has been the leader in `term`, in ms by its monotonic clock. */
  readonly leadingMs: number;
}

/** The replicated clock, with the `term` and `leadingMs` of the last entry whose `TimeStamp` advanced it. */
export interface LogTime {
  /** The time in ms since 1970, with fractions. It is 0 until the first command is applied. */
  readonly ms: number;
  readonly term: number;
  readonly leadingMs: number;
}

export const beforeTheFirstEntry: LogTime = { ms: 0, term: 0, leadingMs: 0 };

/** How much faster or slower than the leaders' monotonic clocks the replicated clock may run: one hour per day. */
export const slewRatio = 1 / 24;

/**
 * Computes the log time of an entry. The result depends only on data in the log.
 *
 * These invariants hold for every entry, whatever the wall clocks show:
 *
 * - Log time never decreases.
 * - It advances by the time that the leader's monotonic clock measured since that leader's previous entry (or, for its
 *   first entry, since it took over), plus at most 1/24. A jump of a wall clock therefore makes nothing expire.
 * - It advances by at least that time minus 1/24, so it keeps running after a clock that was ahead is corrected.
 *
 * Within that margin, log time moves towards the leader's wall clock. The group's first command sets log time to the
 * wall clock, because nothing can expire yet.
 *
 * Time that no leader measured is not counted, such as the time between two leaders or while the whole group was down.
 * Log time is then behind the wall clock, so keys are remembered for longer, and it catches up by one hour per day.
 */
export function advanceLogTime(before: LogTime, stamp: TimeStamp, entryTerm: number): LogTime {
  const { term, leadingMs } = stamp;
  // Do not advance if the entry was timestamped in one term and appended in a later term of the same leader, because
  // `leadingMs` then counts from the start of the wrong term.
  if (term !== entryTerm) return before;
  if (before.ms === 0) return { ms: Math.max(1, stamp.wallMs), term, leadingMs };
  const measuredMs = Math.max(0, leadingMs - (term === before.term ? before.leadingMs : 0));
  const slackMs = measuredMs * slewRatio;
  const gapMs = stamp.wallMs - (before.ms + measuredMs);
  const ms = before.ms + measuredMs + Math.min(slackMs, Math.max(-slackMs, gapMs));
  return { ms, term, leadingMs: Math.max(leadingMs, term === before.term ? before.leadingMs : 0) };
}

/**
 * Advances the replicated clock for an entry in format version 1, which has only a wall clock reading. It keeps that
 * version's rule, so that replaying the log gives the same result.
 */
export function advanceToWallClock(before: LogTime, wallMs: number): LogTime {
  return { ...before, ms: Math.max(before.ms, wallMs) };
}

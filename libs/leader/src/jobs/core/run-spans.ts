import type { Calendar } from '../calendar/schedule.js';

/** An inclusive time range between two runs of a job. Every run that was due within it already has an outcome. */
export type Span = readonly [from: number, through: number];

/**
 * If a job's due times were missed for longer than this, its next run starts a new `Span`. Otherwise, one run on a
 * clock that is a year ahead would mark that whole year as already run, and the job would not run during it.
 */
const gapMsMax = 3_600_000;
const spansMax = 8;

/** Returns the first of the time ranges that contains `instant` or starts after it. */
export function spanFrom(instant: number, spans: readonly Span[] = []): Span | undefined {
  return spans.find(([, through]) => through >= instant);
}

/** Adds `dueAt` to the ascending ranges of due times that have already run. It must lie outside all of them. */
export function withRun(dueAt: number, calendar: Calendar, spans: readonly Span[] = []): readonly Span[] {
  const before = spans.filter(([, through]) => through < dueAt);
  const after = spans.slice(before.length);
  const last = before.at(-1);
  if (last !== undefined && calendar.next(last[1]) >= dueAt - gapMsMax)
    return [...before.slice(0, -1), [last[0], dueAt], ...after];
  const all: Span[] = [...before, [dueAt, dueAt], ...after];
  if (all.length <= spansMax) return all;
  const isFirstFarthest = dueAt - (before[0]?.[1] ?? dueAt) >= (after.at(-1)?.[0] ?? dueAt) - dueAt;
  return isFirstFarthest ? all.slice(1) : all.slice(0, -1);
}

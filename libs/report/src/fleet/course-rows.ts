import type { Timeline, TimelineRow } from '../chart/timeline.js';
import type { RunReport } from './fleet-report.js';
import type { CourseSlice } from './run-course.js';

const secondMs = 1_000;

/**
 * Returns timeline rows for the throughput and latency that the load test's clients observed. Time 0 is the start of
 * the first run.
 */
export function courseRows(runs: readonly RunReport[]): readonly TimelineRow[] {
  const startMs = startOf(runs);
  const bars = (value: (slice: CourseSlice, sliceMs: number) => number) =>
    runs.flatMap(({ course: { startedAtMs, sliceMs, slices } }) =>
      slices.map((slice, at) => {
        const from = (startedAtMs - startMs + at * sliceMs) / secondMs;
        return { from, to: from + sliceMs / secondMs, value: value(slice, sliceMs) };
      }),
    );
  return [
    {
      kind: 'bars',
      label: 'orders/s',
      tone: 'bar',
      bars: bars(({ orders }, sliceMs) => (orders * secondMs) / sliceMs),
    },
    { kind: 'bars', label: 'slowest order, ms', tone: 'peak', bars: bars(({ slowestOrderMs }) => slowestOrderMs) },
    { kind: 'bars', label: 'slowest query, ms', tone: 'peak', bars: bars(({ slowestQueryMs }) => slowestQueryMs) },
    {
      kind: 'bars',
      label: 'queries/s',
      tone: 'bar',
      bars: bars(({ queries }, sliceMs) => (queries * secondMs) / sliceMs),
    },
  ];
}

/** Returns one timeline phase per run, labelled with the run's order probability. */
export function courseParts(runs: readonly RunReport[]): NonNullable<Timeline['parts']> {
  const startMs = startOf(runs);
  return runs.map(({ prob, course: { startedAtMs }, elapsedMs }) => ({
    from: (startedAtMs - startMs) / secondMs,
    to: (startedAtMs - startMs + elapsedMs) / secondMs,
    label: String(prob),
  }));
}

export function secondsOf(runs: readonly RunReport[]): number {
  const startMs = startOf(runs);
  return Math.max(...runs.map(({ course, elapsedMs }) => (course.startedAtMs - startMs + elapsedMs) / secondMs));
}

export function startOf(runs: readonly RunReport[]): number {
  return Math.min(...runs.map(({ course }) => course.startedAtMs));
}

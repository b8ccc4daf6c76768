import { startOf } from './course-rows.js';
import type { RunReport } from './fleet-report.js';

/**
 * Moves consecutive runs together for a timeline, on which the time between them would look like an outage. Each run
 * then ends with its last query or order. `moved` converts any other timestamp to the same time axis.
 */
export function backToBack(runs: readonly RunReport[]): {
  readonly runs: readonly RunReport[];
  readonly moved: (atMs: number) => number;
} {
  const lengthMs = ({ course, elapsedMs }: RunReport): number =>
    Math.min(elapsedMs, course.slices.length * course.sliceMs);
  const moved = (atMs: number): number =>
    runs.reduce((sum, run) => sum + Math.min(Math.max(0, atMs - run.course.startedAtMs), lengthMs(run)), startOf(runs));
  return {
    moved,
    runs: runs.map((run) => ({
      ...run,
      elapsedMs: lengthMs(run),
      course: {
        ...run.course,
        startedAtMs: moved(run.course.startedAtMs),
        pauses: run.course.pauses.map(({ fromMs, toMs }) => ({ fromMs: moved(fromMs), toMs: moved(toMs) })),
      },
    })),
  };
}

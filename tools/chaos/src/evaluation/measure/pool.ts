import type { CourseSlice, LatencySummary, RunCourse, RunReport } from '@toystore/report';
import type { Measurement } from './shoppers.js';

/**
 * Combines the measurements of one workload into one run, or returns undefined if there are none. The percentiles come
 * from all samples, because percentiles cannot be averaged.
 */
export function pool(measurements: readonly Measurement[]): RunReport | undefined {
  const runs = measurements.map(({ run }) => run);
  const [first] = runs;
  if (first === undefined) return undefined;
  const total = (count: (run: RunReport) => number): number => runs.reduce((sum, run) => sum + count(run), 0);
  const orders = { ...first.orders };
  for (const key of Object.keys(orders) as (keyof typeof orders)[]) orders[key] = total((run) => run.orders[key] ?? 0);
  return {
    prob: first.prob,
    clients: first.clients,
    requests: total(({ requests }) => requests),
    queries: total(({ queries }) => queries),
    notFound: total(({ notFound }) => notFound),
    failedQueries: total(({ failedQueries }) => failedQueries),
    orders,
    retries: total(({ retries }) => retries),
    mismatches: runs.flatMap(({ mismatches }) => mismatches),
    wrongAnswers: runs.flatMap(({ wrongAnswers }) => wrongAnswers),
    latency: {
      query: summarize(measurements.flatMap(({ samples }) => samples.query)),
      order: summarize(measurements.flatMap(({ samples }) => samples.order)),
      lookup: summarize(measurements.flatMap(({ samples }) => samples.lookup)),
    },
    course: concatenate(runs.map(({ course }) => course)),
    elapsedMs: total(({ elapsedMs }) => elapsedMs),
  };
}

function summarize(samples: readonly number[]): LatencySummary {
  const sorted = Float64Array.from(samples).sort();
  const at = (percentile: number): number | null => {
    const ms = sorted[Math.ceil((sorted.length * percentile) / 100) - 1];
    return ms === undefined ? null : Math.round(ms * 1_000) / 1_000;
  };
  return { count: sorted.length, p50Ms: at(50), p95Ms: at(95), p99Ms: at(99), maxMs: at(100) };
}

/** Joins time series without the time between them, at the coarsest of their resolutions. */
function concatenate(courses: readonly RunCourse[]): RunCourse {
  const sliceMs = Math.max(...courses.map((course) => course.sliceMs));
  const slices = courses.flatMap((course) => {
    const size = sliceMs / course.sliceMs;
    return course.slices.flatMap((_, at) => (at % size === 0 ? [merge(course.slices.slice(at, at + size))] : []));
  });
  const startedAtMs = Math.min(...courses.map((course) => course.startedAtMs));
  return { startedAtMs, sliceMs, slices, pauses: courses.flatMap(({ pauses }) => pauses) };
}

function merge(slices: readonly CourseSlice[]): CourseSlice {
  return {
    queries: slices.reduce((sum, { queries }) => sum + queries, 0),
    orders: slices.reduce((sum, { orders }) => sum + orders, 0),
    slowestQueryMs: Math.max(...slices.map(({ slowestQueryMs }) => slowestQueryMs)),
    slowestOrderMs: Math.max(...slices.map(({ slowestOrderMs }) => slowestOrderMs)),
  };
}

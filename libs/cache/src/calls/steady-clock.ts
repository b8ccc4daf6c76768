import { performance as realPerformance } from 'node:perf_hooks';

/**
 * Creates a monotonic clock in milliseconds that the fake timers of a test can advance, but can neither stop nor set
 * back. Fake timers replace the global `performance.now` with a clock that starts at 0. Measured with that clock, a
 * lease or a poll of the database would stay valid for as long as the process had been running.
 */
export function steadyClock(): () => number {
  const realNow = realPerformance.now;
  let advancedMs = 0;
  let fake: { readonly now: unknown; readonly leadMs: number } | undefined;
  return () => {
    const realMs = realNow.call(realPerformance);
    const { now } = performance;
    if (now !== realNow) {
      const leadMs = performance.now() - realMs;
      if (fake?.now === now) advancedMs += Math.max(0, leadMs - fake.leadMs);
      fake = { now, leadMs };
    }
    return realMs + advancedMs;
  };
}

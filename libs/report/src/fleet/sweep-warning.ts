import type { FleetReport } from './fleet-report.js';

/** Returns a warning if the report compares order probabilities, because the client measures them in sequence. */
export function sweepWarning({ runs }: FleetReport): string | undefined {
  if (runs.length < 2) return undefined;
  return 'The probabilities ran one after another, so the first ones include the warm-up of the store and the client. Differences in latency may come from that order, not from the probability. For this project’s store, npm run evaluate measures after a warm-up, in alternating rounds, with and without the cache.';
}

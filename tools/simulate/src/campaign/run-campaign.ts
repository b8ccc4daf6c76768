import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { simulationCalled } from '../campaigns.js';
import type { FailedSeed, Verdict } from './campaign.js';
import { addCounts, failuresMax, runSeeds, type SeedRange, type SeedsRun } from './run-seeds.js';

const seedsARange = 50;

/** Runs ranges of seeds on worker threads until all are done, the time is up or too many have failed. */
export async function runCampaign(
  name: string,
  all: SeedRange,
  { workers, onProgress }: { readonly workers: number; readonly onProgress?: (soFar: Verdict) => void },
): Promise<Verdict> {
  const [startedAt, cpuAtStart] = [performance.now(), process.cpuUsage()];
  const totals = { schedules: 0, repeated: 0 };
  const failures: FailedSeed[] = [];
  let taken = 0;

  const verdict = (): Verdict => {
    const { user, system } = process.cpuUsage(cpuAtStart);
    failures.sort((one, other) => one.seed - other.seed);
    return { totals, failures, elapsedMs: performance.now() - startedAt, cpuSeconds: (user + system) / 1e6 };
  };
  const work = async (run: (range: SeedRange) => Promise<SeedsRun>): Promise<void> => {
    while (taken < all.count && failures.length < failuresMax) {
      const endAfterMs = (all.endAfterMs ?? Infinity) - (performance.now() - startedAt);
      if (endAfterMs <= 0) return;
      const range = { ...all, first: all.first + taken, count: Math.min(all.count - taken, seedsARange), endAfterMs };
      taken += range.count;
      const done = await run(range);
      addCounts(totals, done.totals);
      failures.push(...done.failures);
      onProgress?.(verdict());
    }
  };
  const workInThread = async (): Promise<void> => {
    const worker = new Worker(new URL('./seed-worker.js', import.meta.url), { workerData: name });
    await work(async (range) => {
      worker.postMessage(range);
      return (await once(worker, 'message'))[0] as SeedsRun;
    }).finally(() => worker.terminate());
  };

  const threads = Math.min(workers, Math.ceil(all.count / seedsARange));
  if (threads > 1) await Promise.all(Array.from({ length: threads }, workInThread));
  else await work(async (range) => runSeeds(await simulationCalled(name), range));
  return verdict();
}

import { copyFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { interleavedRounds, type Schedule } from '../harness/interleaved-rounds.js';
import { lightGetLoad } from '../harness/light-get-load.js';
import { reportStep, steps } from '../harness/progress.js';
import { newFolder } from '../harness/scratch-folder.js';
import { startServer, type ServerProcess } from '../harness/server-process.js';
import type { Pair } from './checkout.js';
import { budgets, type Compared, type Comparison } from './comparison.js';

const platforms = ['Express', 'Fastify'] as const;
/**
 * The number of process pairs to measure. JIT compilation makes identical processes differ by a few percent, which is
 * as much as the performance budget allows.
 */
const processPairs = 4;
/** The warm-up is a number of hits instead of a duration, because V8 optimizes a function after a number of calls. */
const warmUpHits = 20_000;
/** Pipelining reduces the CPU share of system calls, which would mask a difference between the two cache versions. */
const load = { connections: 8, pipelining: 4 } as const;

/** Compares the CPU time of a hit on a guarded `@Cached()` route, in a minimal application. */
export async function hits([current, baseline]: Pair<string>, schedule: Schedule): Promise<Compared> {
  // Use many short rounds, so that both checkouts are measured at nearly the same machine speed.
  const short = { rounds: 4 * schedule.rounds, seconds: schedule.seconds / 20 };
  const entries = [await serverEntryFor(current), await serverEntryFor(baseline)];
  const comparisons: Comparison[] = [];
  for (const platform of steps('platform', platforms)) {
    const pairs: number[][][] = [];
    for (let count = 0; count < processPairs; count++) {
      reportStep('process pair', count, processPairs);
      pairs.push(await measureNewProcesses(entries, platform, short));
    }
    comparisons.push({
      name: `µs of CPU per guarded hit on ${platform}`,
      current: pairs.flatMap(([rounds = []]) => rounds),
      baseline: pairs.flatMap(([, rounds = []]) => rounds),
      digits: 1,
      budget: budgets.hits,
    });
  }
  return {
    conditions:
      `${processPairs} pairs of new processes, each with ${short.rounds} rounds of ${short.seconds} s after ` +
      `${warmUpHits} hits of warm-up, at ${load.connections} connections with ${load.pipelining} pipelined requests`,
    comparisons,
  };
}

/** Copies the benchmark's HTTP server to a scratch folder whose imports resolve to the packages of `checkout`. */
async function serverEntryFor(checkout: string): Promise<string> {
  const folder = await newFolder('hit-server-');
  await symlink(join(checkout, 'node_modules'), join(folder, 'node_modules'));
  const entry = join(folder, 'hit-server.mjs');
  await copyFile(join(import.meta.dirname, 'hit-server.js'), entry);
  return entry;
}

async function measureNewProcesses(
  entries: readonly string[],
  platform: string,
  { rounds, seconds }: Pick<Schedule, 'rounds' | 'seconds'>,
): Promise<number[][]> {
  const servers = await Promise.all(entries.map((entry) => startServer(entry, { PLATFORM: platform })));
  try {
    await Promise.all(servers.map(warmUp));
    return await interleavedRounds(servers, rounds, (server) => cpuMicrosPerHit(server, seconds));
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
  }
}

async function warmUp({ url, pid }: ServerProcess): Promise<void> {
  for (let count = 0; count < warmUpHits;)
    count += (await lightGetLoad({ url: `${url}/toys/tux`, pid, seconds: 0.25, ...load })).responses;
}

async function cpuMicrosPerHit({ url, pid }: ServerProcess, seconds: number): Promise<number> {
  const round = await lightGetLoad({ url: `${url}/toys/tux`, pid, seconds, ...load });
  if (round.hits < round.responses)
    throw new Error(`Only ${round.hits} of ${round.responses} responses were hits, so the round is not valid.`);
  return round.cpuMicrosPerRequest;
}

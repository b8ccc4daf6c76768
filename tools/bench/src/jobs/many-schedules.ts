import { setTimeout as sleep } from 'node:timers/promises';
import { median, medianAndRange, ratiosByRound, round } from '../figures.js';
import type { Measurement } from '../measurement.js';
import { reportStep, steps } from '../progress.js';
import { withEngines } from './job-engines.js';
import { JobGroup } from './job-group.js';

const warmUpMs = 5000;
const windowMs = 10_000;

/** Each scenario executes 100 job runs per second, so that only the number of cron schedules differs. */
const loads = [
  { count: 100, everySecond: 100, minutely: 0 },
  { count: 10_000, everySecond: 0, minutely: 6000 },
  { count: 100_000, everySecond: 0, minutely: 6000 },
] as const;

interface Sample {
  readonly cpuMsPerRun: number;
  readonly createdPerSecond: number;
  readonly listMs: number;
  readonly heapMb: number;
}

/** Measures the leader's cost per job run for different numbers of schedules. */
export function benchSchedules({ rounds = 3 }: { readonly rounds?: number }): Promise<Measurement> {
  return withEngines(async (engines) => {
    const rows: (string | number)[][] = [];
    const goals: Measurement['goals'][number][] = [];
    for (const { name, server } of steps('engine', engines)) {
      const setup = { server, jobCount: 0, workload: 'schedules' } as const;
      const samples = loads.map((): Sample[] => []);
      for (let turn = 0; turn < rounds; turn++) {
        reportStep('round', turn, rounds);
        const measured = [...loads.entries()].filter(([, { count }]) => turn === 0 || count <= 10_000);
        for (const [offset, load] of steps('schedule count', measured))
          samples[offset]?.push(await JobGroup.during(setup, (group) => measure(group, load)));
      }
      const cpu = samples.map((own) => own.map(({ cpuMsPerRun }) => cpuMsPerRun));
      for (const [offset, own] of samples.entries()) {
        const ratios = ratiosByRound(cpu[offset] ?? [], { to: (cpu[0] ?? []).slice(0, own.length) });
        const others = (['createdPerSecond', 'listMs', 'heapMb'] as const).map((key) =>
          Math.round(median(own.map((each) => each[key]))),
        );
        rows.push([
          name,
          loads[offset]?.count ?? 0,
          round(median(cpu[offset] ?? []), 2),
          medianAndRange(ratios, 2),
          ...others,
        ]);
        const goal = `${name}: a run costs at most twice the CPU with 10,000 schedules as with 100`;
        if (offset === 1) goals.push({ goal, measured: medianAndRange(ratios, 2), met: median(ratios) <= 2 });
      }
    }
    return {
      title: 'Schedules that are created at run time',
      conditions: `Three members and 100 runs a second; the other schedules are not due. CPU time of the leader over ${windowMs / 1000} s, in ${rounds} rounds (100,000 schedules: one round).`,
      columns: ['log engine', 'schedules', 'CPU per run, ms', 'against 100', 'created per s', 'list(), ms', 'heap, MB'],
      rows,
      goals,
    };
  });
}

async function measure(group: JobGroup, { count, everySecond, minutely }: (typeof loads)[number]): Promise<Sample> {
  const first = await group.leader();
  const createdMs =
    (await first.request('addYearly', count - everySecond - minutely)) +
    (await first.request('addMinutely', minutely)) +
    (await first.request('addEverySecond', everySecond));
  await sleep(warmUpMs);
  const leader = await group.leader();
  const before = await leader.request('usage');
  await sleep(windowMs);
  const after = await leader.request('usage');
  return {
    cpuMsPerRun: (after.cpuMs - before.cpuMs) / (after.runs - before.runs),
    createdPerSecond: (1000 * count) / createdMs,
    listMs: await leader.request('listMs'),
    heapMb: (await leader.request('weigh')).heapBytes / 1e6,
  };
}

import { round } from '../figures.js';
import type { Measurement } from '../measurement.js';
import { steps } from '../progress.js';
import { withEngines } from './job-engines.js';
import { JobGroup, until } from './job-group.js';

const minuteMs = 60_000;
const runs = 50;

/** Measures the cost of 100 and 1,000 jobs with a full history, and how long a new leader takes to resume them. */
export function benchManyJobs(): Promise<Measurement> {
  return withEngines(async (engines) => {
    const rows: (string | number)[][] = [];
    for (const { name, server } of steps('engine', engines))
      for (const jobCount of steps('job count', [100, 1000]))
        rows.push([name, jobCount, ...(await JobGroup.during({ server, jobCount }, measure))]);
    return {
      title: 'Many jobs',
      conditions:
        `Three members; each job is due once a minute, on a schedule of its own, and has ${runs} runs of history, for which the members' clocks are set forward. ` +
        'Takeover: from kill -9 until the next leader has recorded every job. After an hour without any member: from the election until every job has its missed times and has run.',
      columns: [
        'log engine',
        'jobs',
        'heap for history, MB',
        'snapshot, MB',
        'encoded in, ms',
        'takeover, ms',
        'after an hour, ms',
        'longest stall, ms',
      ],
      rows,
      goals: [],
    };
  });
}

async function measure(group: JobGroup): Promise<number[]> {
  const settle = () => until('the jobs to run', async () => (await group.leader()).request('settle'));
  await settle();
  const weighed = await group.leader();
  const empty = await weighed.request('weigh');
  for (let run = 1; run <= runs; run++) {
    await Promise.all(group.members.map((member) => member.request('setClock', run * minuteMs)));
    await settle();
  }
  const full = await weighed.request('weigh');

  const leader = await group.leader();
  const killedAt = performance.now();
  await leader.kill();
  await settle();
  const takeoverMs = performance.now() - killedAt;

  await group.kill();
  await Promise.all(group.members.map((member) => member.start((runs + 60) * minuteMs)));
  const { servedMs, stallMs } = await settle();
  const history = await (await group.leader()).request('history');
  if (history.length < runs || !history.some(({ count }) => (count ?? 0) >= 59))
    throw new Error(`The hour is not in the history: ${JSON.stringify(history.slice(0, 3))}`);

  const sizes = [full.heapBytes - empty.heapBytes, full.snapshotBytes].map((bytes) => round(bytes / 1e6));
  return [...sizes, ...[full.snapshotMs, takeoverMs, servedMs, stallMs].map(Math.round)];
}

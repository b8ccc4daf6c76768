import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { JobRow } from '@quorumkit/leader';
import type { Measurement } from '../measurement.js';
import { reportStep } from '../progress.js';
import { withFolder } from '../scratch-folder.js';
import { onEachEngine } from './job-engines.js';
import { JobGroup, type JobMember, until } from './job-group.js';
import { faultlessGoal, outcomeColumns, outcomeCounts } from './job-outcomes.js';
import type { CallEvent } from './job-protocol.js';

const schedules = 1000;
const periodsMs: Readonly<Record<string, number>> = { long: 15_000, blocking: 20_000 };

type Row = JobRow & { readonly job: string };

interface Findings {
  readonly name: string;
  readonly rows: readonly Row[];
  readonly faults: readonly string[];
}

interface Kill {
  readonly pid: number | undefined;
  readonly at: number;
}

/**
 * Restarts and kills members under a realistic load of jobs, and compares the job history with the actual job calls.
 */
export async function benchJobDeployments({ restarts }: { readonly restarts: number }): Promise<Measurement> {
  const findings = await withFolder('job-calls-', (folder) =>
    onEachEngine(
      (engine) => ({ jobCount: 0, workload: 'deployments', callLog: join(folder, engine) }),
      (group, engine) => deploy(group, restarts, { engine, callLog: join(folder, engine) }),
    ),
  );
  return report(findings, restarts);
}

async function deploy(
  group: JobGroup,
  restarts: number,
  { engine, callLog }: { readonly engine: string; readonly callLog: string },
): Promise<Omit<Findings, 'name'>> {
  await (await group.leader()).request('addMinutely', schedules);
  const kills: Kill[] = [];
  const from = Date.now();
  for (let restart = 0; restart < restarts; restart++) {
    reportStep(`${engine}, restart`, restart, restarts);
    await sleep(Math.random() * 2000);
    const leader = await group.leader();
    const member = restart % 2 === 0 ? leader : (group.members[restart % 3] as JobMember);
    const signal = restart % 4 === 0 || restart % 8 === 1 ? 'SIGKILL' : 'SIGTERM';
    if (signal === 'SIGKILL') kills.push({ pid: member.pid, at: Date.now() });
    await member.kill(signal);
    await member.start();
  }
  const through = Date.now();
  await sleep(3000);
  await (await group.leader()).request('pauseAll');
  const rows = await until('every run to end', async () => {
    const found = await (await group.leader()).request('histories');
    await sleep(1000);
    return found.some(({ outcome }) => outcome === 'running' || outcome === 'waiting') ? undefined : found;
  });
  const lines = (await readFile(callLog, 'utf8')).trim().split('\n');
  const events = lines.map((line) => JSON.parse(line) as CallEvent);
  return { rows, faults: [...dueTimeFaults(rows, { from, through }), ...outcomeFaults(rows, events, kills)] };
}

function* dueTimeFaults(rows: readonly Row[], { from, through }: { from: number; through: number }): Generator<string> {
  const counts = new Map<string, number>();
  for (const { job, dueAt, lastDueAt } of rows)
    for (let due = dueAt.getTime(); due <= (lastDueAt ?? dueAt).getTime(); due += periodsMs[job] ?? 60_000)
      counts.set(`${job} ${due}`, (counts.get(`${job} ${due}`) ?? 0) + 1);
  const minutely = Array.from(
    { length: schedules },
    (_, offset) => [`minutely-${offset}`, (offset % 60) * 1000] as const,
  );
  for (const [job, phaseMs] of [['long', 0], ['blocking', 0], ...minutely] as const) {
    const periodMs = periodsMs[job] ?? 60_000;
    for (let due = Math.ceil(from / periodMs) * periodMs + phaseMs; due < through; due += periodMs)
      if (counts.get(`${job} ${due}`) !== 1) yield `${job} ${due} has ${counts.get(`${job} ${due}`) ?? 0} outcomes`;
  }
}

function* outcomeFaults(rows: readonly Row[], events: readonly CallEvent[], kills: readonly Kill[]): Generator<string> {
  const byRun = new Map<string, CallEvent[]>();
  const running = new Map<string, CallEvent>();
  const wasKilled = (call: CallEvent, before = Infinity): boolean =>
    kills.some(({ pid, at }) => pid === call.pid && at <= before);
  for (const event of events) {
    const run = `${event.job} ${event.dueAt}`;
    byRun.set(run, [...(byRun.get(run) ?? []), event]);
    const other = running.get(event.job);
    if (event.event === 'start' && other !== undefined && !wasKilled(other, event.at))
      yield `${run} overlapped another run`;
    if (event.event === 'start') running.set(event.job, event);
    else running.delete(event.job);
  }
  for (const { job, dueAt, outcome, attempt, endedAt } of rows) {
    const run = `${job} ${dueAt.getTime()}`;
    const own = byRun.get(run) ?? [];
    byRun.delete(run);
    const starts = own.filter(({ event }) => event === 'start');
    if (
      new Set(starts.map((start) => start.attempt)).size < starts.length ||
      starts.some((start) => start.attempt > attempt)
    )
      yield `${run} was called more often than recorded`;
    const hasEnded = own.some((each) => each.event === 'end' && each.attempt === attempt);
    if (outcome === 'failed' || (outcome === 'done' && !hasEnded))
      yield `${run} is ${outcome}, which is not what happened`;
    for (let lost = outcome === 'interrupted' ? attempt : attempt - 1; lost >= 1; lost--) {
      const start = starts.find((each) => each.attempt === lost);
      // A job attempt may be interrupted only because the benchmark killed its process. `start` is undefined if the
      // process died after it committed the attempt to the log, but before it called the job.
      const isExplained = start
        ? wasKilled(start)
        : kills.some(({ at }) => at >= dueAt.getTime() && at <= (endedAt?.getTime() ?? 0));
      if (!isExplained) yield `${run} lost attempt ${lost} without a kill`;
    }
  }
  for (const run of byRun.keys()) yield `${run} was called without a row`;
}

function report(engines: readonly Findings[], restarts: number): Measurement {
  return {
    title: 'Jobs during rolling restarts and kills',
    conditions:
      `${restarts} restarts of three members, on each engine side by side; at least half stop the leader, and 3 of 8 are kill -9. ` +
      `A 10 s job every 15 s, a job that blocks for 1.5 s every 20 s, and ${schedules} schedules that are due every minute; each has one retry.`,
    columns: ['log engine', 'rows', ...outcomeColumns],
    rows: engines.map(({ name, rows }) => {
      const counted = rows.filter(({ reason }) => reason !== 'paused');
      return [name, counted.length, ...outcomeCounts(counted)];
    }),
    goals: engines.map(({ name, faults }) =>
      faultlessGoal(
        `${name}: each due time has one true outcome, no runs overlap, and only a kill interrupts an attempt`,
        faults,
      ),
    ),
  };
}

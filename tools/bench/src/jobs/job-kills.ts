import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { JobRow } from '@quorumkit/leader';
import { quantile } from '../figures.js';
import type { Measurement } from '../measurement.js';
import { reportStep } from '../progress.js';
import { onEachEngine } from './job-engines.js';
import { JobGroup, until } from './job-group.js';
import { faultlessGoal, outcomeColumns, outcomeCounts } from './job-outcomes.js';
import type { Call } from './job-protocol.js';

const secondMs = 1000;

interface Findings {
  /** The job's run history by due time. Each row is stored when it is first seen with a final outcome. */
  readonly rows: Map<number, JobRow>;
  readonly faults: string[];
  /** For each leader kill, the delay in ms from the job's next due time until that run or a later one started. */
  readonly lateMs: number[];
}

/** Repeatedly kills the leader while a job is due every second, and compares the job's calls with its history. */
export async function benchJobKills({ kills }: { readonly kills: number }): Promise<Measurement> {
  const setup = () => ({ jobCount: 1 });
  return report(await onEachEngine(setup, (group, engine) => killLeaders(group, kills, engine)), kills);
}

async function killLeaders(group: JobGroup, kills: number, engine: string): Promise<Findings> {
  const findings: Findings = { rows: new Map(), faults: [], lateMs: [] };
  const runFrom = (from: number): Promise<Call> => until('a run', () => group.calls.find(({ dueAt }) => dueAt >= from));
  await runFrom(0);
  for (let kill = 0; kill < kills; kill++) {
    reportStep(`${engine}, kill`, kill, kills);
    await group.leader();
    await sleep(Math.random() * secondMs);
    const leader = await group.leader();
    const nextDueAt = Math.ceil(Date.now() / secondMs) * secondMs;
    await leader.kill();
    findings.lateMs.push((await runFrom(nextDueAt)).at - nextDueAt);
    await leader.start();
    recordHistory(findings, await leader.request('history'));
  }
  const { dueAt: end } = await runFrom(Date.now());
  for (const member of group.members) recordHistory(findings, await member.request('history'));
  check(findings, group.calls, end);
  return findings;
}

function recordHistory({ rows, faults }: Findings, history: readonly JobRow[]): void {
  const seen = new Set<number>();
  for (const row of history.filter(({ outcome }) => outcome !== 'running' && outcome !== 'waiting'))
    for (let due = row.dueAt.getTime(); due <= (row.lastDueAt ?? row.dueAt).getTime(); due += secondMs) {
      if (seen.has(due) || !isDeepStrictEqual(rows.get(due) ?? row, row)) faults.push(`${due} has two outcomes`);
      seen.add(due);
      rows.set(due, row);
    }
}

function check({ rows, faults }: Findings, calls: readonly Call[], end: number): void {
  for (let due = calls[0]?.dueAt ?? end; due < end; due += secondMs) {
    const row = rows.get(due);
    const attempts = calls.filter(({ dueAt }) => dueAt === due).map(({ attempt }) => attempt);
    if (row === undefined) faults.push(`${due} has no outcome`);
    else if (new Set(attempts).size < attempts.length || attempts.some((attempt) => attempt > row.attempt))
      faults.push(`${due} was called without a record`);
    else if (row.outcome === 'done' && !attempts.includes(row.attempt)) faults.push(`${due} is done without a call`);
  }
}

function report(engines: readonly (Findings & { readonly name: string })[], kills: number): Measurement {
  return {
    title: 'A job that is due every second, while leaders are killed',
    conditions: `${kills} × kill -9 at a random moment, on each engine side by side; three members; a run takes 100 ms and has one retry.`,
    columns: ['log engine', 'due times', ...outcomeColumns, 'next run late, ms: p50', 'p99', 'max'],
    rows: engines.map(({ name, rows, lateMs }) => {
      const late = [0.5, 0.99, 1].map((q) => quantile(lateMs, q));
      return [name, rows.size, ...outcomeCounts([...rows.values()]), ...late];
    }),
    goals: engines.flatMap(({ name, faults, lateMs }) => [
      faultlessGoal(`${name}: each due time has one outcome, and each call is recorded`, faults),
      {
        goal: `${name}: the next run starts within 1 s of its time (p99)`,
        measured: `${quantile(lateMs, 0.99)} ms`,
        met: quantile(lateMs, 0.99) < secondMs,
      },
    ]),
  };
}

import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type JobRun, LeaderCron, LeaderJob } from '@quorumkit/leader';
import type { CallEvent } from './job-protocol.js';

const options = { retries: 1, retryDelayMs: 0, historyMax: 1000 };
let callLog: string | undefined;

export function logCallsTo(file: string | undefined): void {
  callLog = file;
}

/** Writes synchronously, so that the line survives a kill. */
function logCall(job: string, { dueAt, attempt }: JobRun, event: CallEvent['event']): void {
  const line: CallEvent = { job, dueAt: dueAt.getTime(), attempt, event, pid: process.pid, at: Date.now() };
  if (callLog !== undefined) appendFileSync(callLog, `${JSON.stringify(line)}\n`);
}

export class Digests {
  runs = 0;

  @LeaderJob('digest', options)
  async send(run: JobRun<{ userId: number }>): Promise<void> {
    this.runs++;
    logCall(run.id, run, 'start');
    await sleep(10);
    logCall(run.id, run, 'end');
  }
}

export class HeavyJobs {
  @LeaderCron('*/15 * * * * *', { name: 'long', ...options, graceMs: 20_000 })
  async long(run: JobRun): Promise<void> {
    logCall('long', run, 'start');
    await sleep(10_000, undefined, { signal: run.signal });
    logCall('long', run, 'end');
  }

  @LeaderCron('*/20 * * * * *', { name: 'blocking', ...options })
  block(run: JobRun): void {
    logCall('blocking', run, 'start');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500);
    logCall('blocking', run, 'end');
  }
}

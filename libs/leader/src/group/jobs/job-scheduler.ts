import type { Clock, Timer } from '../../primitives/clock.js';
import { type DeclaredJob, type JobDecision, decideJob, nextDecisionAt } from './core/decide-job.js';
import type { AttemptEnd } from './core/job-draft.js';
import type { JobLedger } from './core/job-ledger.js';
import { type JobsEntry, type StoredRow, bytesOf } from './core/job-record.js';
import type { JobAnswer, JobRequest } from './core/job-request.js';

/** Of one entry: bounds its size, and how long deciding it holds the event loop. */
const changesMax = 100;
const rowBytesMax = 128 * 1024;
/** For one job; they are decided together. */
const requestsMax = 256;
/** Timers are monotonic, and the wall clock may jump. */
const sleepMsMax = 1000;
const tryAgainMs = 50;

export interface RunnableJob extends DeclaredJob {
  /** Calls the method. Returns what aborts its signal, with a reason. */
  call(run: StoredRow, settled: (end: Omit<AttemptEnd, 'endedAt'>) => void): (why: string) => void;
}

export interface SchedulerPorts {
  readonly term: number;
  readonly instance: string;
  readonly clock: Clock;
  /** Everything before this term is applied to it. */
  readonly ledger: JobLedger;
  /** May grow. */
  readonly jobs: ReadonlyMap<string, RunnableJob>;
  /** Calls `over` when the entry was applied, refused or given up; the ledger tells which. */
  append(entry: JobsEntry, over: () => void): void;
  holdsLease(): boolean;
  /** A final row of this leader's is applied. */
  recorded(job: string, row: StoredRow): void;
}

interface Asked {
  readonly request: JobRequest;
  readonly answer: (answer: JobAnswer) => void;
}

type Decided = JobDecision & { readonly asked: readonly Asked[] };

/**
 * Carries out `decideJob` for one term of one leader: decide, append, wait until the entry is applied, act. Only one
 * entry is on its way at a time, so each decision rests on all earlier ones: no start can overtake a pause, and no key
 * is taken twice.
 */
export class JobScheduler {
  private readonly ends = new Map<string, AttemptEnd>();
  private readonly asked = new Map<string, Asked[]>();
  private readonly timeouts = new Set<Timer>();
  private readonly whenIdle: (() => void)[] = [];
  private pending: { readonly entry: JobsEntry; readonly decided: readonly Decided[] } | undefined;
  private sequence = 0;
  /** Where the last entry was full: the next one goes on there, so that every job has its turn. */
  private offset = 0;
  private timer: Timer | undefined;
  private isWoken = false;
  private isOver = false;

  constructor(private readonly ports: SchedulerPorts) {}

  get term(): number {
    return this.ports.term;
  }

  /** To be called at first, and when a job has changed. */
  wake(): void {
    if (this.isWoken) return;
    this.isWoken = true;
    this.ports.clock.defer(() => {
      this.isWoken = false;
      this.step();
    });
  }

  request(request: JobRequest, answer: Asked['answer']): void {
    const { jobs, ledger } = this.ports;
    const waiting = this.asked.get(request.job) ?? [];
    if (!jobs.has(request.job) && !ledger.jobs.has(request.job)) return answer({ kind: 'refused', why: 'unknown' });
    if (waiting.length >= requestsMax) return answer({ kind: 'refused', why: 'tooManyWaiting' });
    this.asked.set(request.job, [...waiting, { request, answer }]);
    this.wake();
  }

  /** Calls `done` when all that has happened is in the log, or the term is over. */
  flush(done: () => void): void {
    this.whenIdle.push(done);
    this.wake();
  }

  /** The term is over: what is not in the log is the next leader's to settle. No method may be called afterwards. */
  end(): void {
    this.isOver = true;
    for (const timer of [this.timer, ...this.timeouts]) timer?.cancel();
    for (const { answer } of this.pending?.decided.flatMap(({ asked }) => asked) ?? [])
      answer({ kind: 'indeterminate' });
    for (const { answer } of [...this.asked.values()].flat()) answer({ kind: 'refused', why: 'notLeader' });
    for (const done of this.whenIdle.splice(0)) done();
  }

  private step(): void {
    if (this.isOver || this.pending !== undefined) return;
    this.timer?.cancel();
    const { term, clock, ledger } = this.ports;
    const now = clock.epochMs();
    const decided = this.decide(now);
    if (decided.length > 0) {
      const entry = { term, sequence: ++this.sequence, changes: decided.map(({ change }) => change) };
      this.pending = { entry, decided };
      this.append(entry);
      return;
    }
    let wakeAt = now + sleepMsMax;
    for (const job of ledger.jobs.values()) wakeAt = Math.min(wakeAt, nextDecisionAt(job, now));
    this.after(wakeAt - now, () => this.step());
    for (const done of this.whenIdle.splice(0)) done();
  }

  private decide(now: number): readonly Decided[] {
    const { ledger, jobs, term, instance } = this.ports;
    const leader = { ledger, term, instance, now };
    const names = [...jobs.keys()];
    for (const name of ledger.jobs.keys()) if (!jobs.has(name)) names.push(name);
    const decided: Decided[] = [];
    let bytes = 0;
    for (let left = names.length; left > 0 && decided.length < changesMax && bytes < rowBytesMax; left--) {
      const name = names[this.offset++ % names.length] as string;
      const asked = this.asked.get(name) ?? [];
      const requests = asked.map(({ request }) => request);
      const decision = decideJob(leader, { name, declared: jobs.get(name), ended: this.ends.get(name), requests });
      if (decision === undefined) continue;
      this.asked.delete(name);
      this.ends.delete(name);
      decided.push({ ...decision, asked });
      bytes += bytesOf(decision.change.rows) + bytesOf(decision.change.state?.open ?? []);
    }
    return decided;
  }

  private append(entry: JobsEntry): void {
    this.ports.append(entry, () => this.act());
  }

  private act(): void {
    if (this.isOver || this.pending === undefined) return;
    const { entry, decided } = this.pending;
    // The same entry again, because the first may yet be committed: the ledger applies only one of them.
    if (!this.ports.ledger.hasApplied(entry)) return this.after(tryAgainMs, () => this.append(entry));
    // A process that was paused can hear of its commit after the next leader has retried the run.
    if (!this.ports.holdsLease()) return this.after(tryAgainMs, () => this.act());
    this.pending = undefined;
    for (const { change, started, answers, asked } of decided) {
      for (const row of change.rows) this.ports.recorded(change.name, row);
      if (started !== undefined) this.call(change.name, started);
      answers.forEach((answer, offset) => asked[offset]?.answer(answer));
    }
    this.step();
  }

  private call(name: string, run: StoredRow): void {
    const { clock, jobs } = this.ports;
    const job = jobs.get(name) as RunnableJob;
    let timeout: Timer | undefined;
    let hasEnded = false;
    const ended = (end: Omit<AttemptEnd, 'endedAt'>): void => {
      if (!hasEnded) this.ends.set(name, { ...end, endedAt: clock.epochMs() });
      hasEnded = true;
      timeout?.cancel();
      if (timeout !== undefined) this.timeouts.delete(timeout);
      this.wake();
    };
    if (job.servedMs === undefined) return ended({ outcome: 'interrupted' });
    const { timeoutMs } = job.policy;
    if (timeoutMs !== undefined) {
      timeout = clock.setTimer(clock.now() + timeoutMs, () => {
        const error = `The run timed out after ${timeoutMs} ms (timeoutMs).`;
        ended({ outcome: 'failed', error });
        abort(error);
      });
      this.timeouts.add(timeout);
    }
    const abort = job.call(run, ended);
  }

  private after(delayMs: number, run: () => void): void {
    const { clock } = this.ports;
    this.timer = clock.setTimer(clock.now() + delayMs, run);
  }
}

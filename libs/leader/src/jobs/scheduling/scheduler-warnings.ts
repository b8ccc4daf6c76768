import type { Clock } from '../../primitives/clock.js';
import type { HandlerPolicy } from '../core/decide-job.js';
import { targetOf } from '../core/record-name.js';
import type { ScheduleLimit } from '../core/schedule-limit.js';
import { type HandlerSlots, overrunsMaxOf } from './handler-slots.js';

const longWaitMs = 10_000;
const repeatWaitAfterMs = 300_000;
/**
 * Similar warnings are counted and logged as one line, once the count has not grown for `quietMs`, or at the latest
 * after `repeatCountAfterMs`.
 */
const quietMs = 500;
const repeatCountAfterMs = 60_000;
const nearLimitShare = 0.8;
const repeatLimitAfterMs = 3_600_000;

interface Tally {
  readonly count: number;
  readonly firstAt: number;
  readonly lastAt: number;
  readonly message: (count: number) => string;
}

/**
 * Logs why scheduled job runs are delayed or dropped, or why a stored schedule cannot be interpreted. The number of log
 * lines does not grow with the number of schedules.
 */
export class SchedulerWarnings {
  private readonly tallies = new Map<string, Tally>();
  private readonly loggedAt = new Map<string, number>();
  /** The jobs and schedules whose stored state cannot be interpreted, and that a warning has already counted. */
  private readonly broken = new Set<string>();

  constructor(private readonly ports: { readonly clock: Clock; warn(text: string): void }) {}

  dropped(name: string, count: number): void {
    if (count === 0) return;
    const { job } = targetOf(name);
    this.count(
      `dropped ${job}`,
      count,
      (total) =>
        `the pause of job ${JSON.stringify(job)} dropped ${total} waiting or one-off run(s)${exampleOf(name)}. ` +
        'They do not run after resume, and the history lists them. To keep such runs, pause without { hold: false }',
    );
  }

  evaluated(name: string, problem: string | undefined): void {
    if (problem === undefined) return void this.broken.delete(name);
    if (this.broken.has(name)) return;
    this.broken.add(name);
    const { job } = targetOf(name);
    this.count(
      `problem ${job}`,
      1,
      (total) =>
        `${total} schedule(s) of job ${JSON.stringify(job)} cannot run on this instance${exampleOf(name)}: ` +
        `${JSON.stringify(problem)}. Nothing was deleted. Replace or remove them, or let an instance lead that can evaluate them`,
    );
  }

  /** Logs one summary line per kind of warning that has stopped recurring or waited too long. Call it regularly. */
  review(): void {
    const now = this.ports.clock.now();
    for (const [topic, { count, firstAt, lastAt, message }] of this.tallies) {
      const isComplete = now - lastAt >= quietMs || now - firstAt >= repeatCountAfterMs;
      if (isComplete && this.log(topic, repeatCountAfterMs, message(count))) this.tallies.delete(topic);
    }
  }

  reviewLimit(usedShare: number, { count, dataBytes }: ScheduleLimit): void {
    if (usedShare < nearLimitShare) return;
    const orData = dataBytes === Infinity ? '' : ` or ${dataBytes / 2 ** 20} MiB of data`;
    this.log(
      'limit',
      repeatLimitAfterMs,
      `the pending schedules use ${Math.floor(usedShare * 100)} % of the limit of ${count} schedules${orData}, at which new ones are refused. Unschedule some, or see jobs.schedulesMax`,
    );
  }

  reviewSlots(job: string, handler: HandlerPolicy, { running, overrunning, queue, blocked }: HandlerSlots): void {
    const now = this.ports.clock.epochMs();
    const of = `of job ${JSON.stringify(job)}`;
    const overrunsMax = overrunsMaxOf(handler);
    const queuedAt = queue.first?.addedAt ?? now;
    const { name = job, addedAt: blockedAt = now } = blocked.first ?? {};
    const advice = 'Make the method end when its signal is aborted, or restart this instance';
    if (queue.size > 0 && overrunning.size > overrunsMax)
      this.log(
        `overruns ${job}`,
        repeatWaitAfterMs,
        `${queue.size} run(s) ${of} wait for a slot, because ${overrunning.size} calls have timed out and not returned, and only ${overrunsMax} such calls free their slots. ${advice}`,
      );
    else if (now - queuedAt >= longWaitMs && running.size > 0)
      this.log(
        `slots ${job}`,
        repeatWaitAfterMs,
        `${queue.size} run(s) ${of} wait for a slot, the first for ${Math.round((now - queuedAt) / 1000)} s, because ${running.size} are running${exampleOf([...running][0] ?? job)}. Raise concurrency (${handler.concurrency}), or set timeoutMs if runs hang`,
      );
    if (now - blockedAt >= longWaitMs)
      this.log(
        `blocked ${job}`,
        repeatWaitAfterMs,
        `${blocked.size} schedule(s) ${of} wait for their own previous call, which has timed out and not returned${exampleOf(name)}. ${advice}`,
      );
  }

  /** Logs the aggregated warnings that are still pending at the end of the term. */
  flush(): void {
    for (const { count, message } of this.tallies.values()) this.ports.warn(message(count));
    this.tallies.clear();
  }

  private count(topic: string, count: number, message: Tally['message']): void {
    const now = this.ports.clock.now();
    const tally = this.tallies.get(topic) ?? { count: 0, firstAt: now, lastAt: now, message };
    this.tallies.set(topic, { ...tally, count: tally.count + count, lastAt: now });
  }

  private log(topic: string, intervalMs: number, text: string): boolean {
    const now = this.ports.clock.now();
    if (now - (this.loggedAt.get(topic) ?? -Infinity) < intervalMs) return false;
    this.loggedAt.set(topic, now);
    this.ports.warn(text);
    return true;
  }
}

function exampleOf(name: string): string {
  const { id } = targetOf(name);
  return id === undefined ? '' : `, such as id ${JSON.stringify(id)}`;
}

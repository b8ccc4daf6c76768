import { AsyncLocalStorage } from 'node:async_hooks';
import type { LoggerService } from '@nestjs/common';
import type { Fence } from '../../group/election/election.js';
import type { AttemptEnd } from '../../group/jobs/core/job-draft.js';
import type { StoredRow } from '../../group/jobs/core/job-record.js';
import type { GroupJobs, ObservedRun } from '../../group/jobs/group-jobs.js';
import type { Clock } from '../../primitives/clock.js';
import { errorText } from './error-text.js';
import type { ScheduledMethod } from './scheduled-method.js';

/** Which job's run the present code belongs to. */
const presentRun = new AsyncLocalStorage<object>();

/** The group whose leader runs the jobs. */
export interface JobHost {
  readonly clock: Clock;
  readonly jobs: GroupJobs;
}

interface Leadership {
  readonly fence: Fence;
  readonly signal: AbortSignal;
  /** Monotonic: a wall clock that is set back would put it into the future. */
  readonly since: number;
}

type End = Omit<AttemptEnd, 'endedAt'>;

/** One call of the method. */
interface Call {
  readonly run: ObservedRun;
  ended?: Promise<End>;
  /** An attempt that has timed out is reported then, and not again when the method settles. */
  isReported?: boolean;
}

/** A method that runs only on a serving leader, and never twice at once. What it throws is logged. */
export class LeaderJob {
  private leadership: Leadership | undefined;
  private running: Call | undefined;
  /** Of the recorded attempt that goes on. */
  private attemptAbort: AbortController | undefined;
  /** Not that of whichever request woke the scheduler last: its user or transaction must not reach a job. */
  private readonly inOwnContext = AsyncLocalStorage.snapshot();

  /** @param publicName in the record and for observers */
  constructor(
    private readonly method: ScheduledMethod,
    readonly publicName: string,
    private readonly host: JobHost,
    private readonly logger: LoggerService,
  ) {}

  get name(): string {
    return this.method.name;
  }

  get isBusy(): boolean {
    return this.running !== undefined;
  }

  get servedMs(): number | undefined {
    return this.serving && this.host.clock.now() - this.serving.since;
  }

  /** A run that others have to wait for; one that ends leadership itself is not, or it would wait for itself. */
  get unfinished(): Promise<unknown> | undefined {
    return presentRun.getStore() === this.running ? undefined : this.running?.ended;
  }

  /** Serving has begun; the signal is aborted when it ends, and `leave` is called. */
  enter(fence: Fence, signal: AbortSignal): void {
    this.leadership = { fence, signal, since: this.host.clock.now() };
  }

  leave(): void {
    this.attemptAbort?.abort();
  }

  /** A run without a record. Does nothing unless serving: whoever asks may be the `SchedulerRegistry`. */
  async run(): Promise<void> {
    const { serving } = this;
    if (serving === undefined) return;
    if (this.isBusy) return this.leftOut();
    const dueAt = new Date(this.host.clock.epochMs());
    await this.call(serving, serving.signal, { run: { job: this.publicName, dueAt, attempt: 1, recorded: false } });
  }

  /** An attempt whose start is recorded. Returns what aborts its signal at the timeout. */
  attempt({ dueAt, attempt, trace }: StoredRow, settled: (end: End) => void): (why: string) => void {
    const { serving } = this;
    const abort = new AbortController();
    const call: Call = { run: { job: this.publicName, dueAt: new Date(dueAt), attempt, recorded: true, trace } };
    if (serving === undefined || this.isBusy)
      settled({ outcome: 'interrupted', error: 'The method was not called: fireOnTick() had just called it.' });
    else {
      this.attemptAbort = abort;
      const signal = this.method.options.timeoutMs === undefined ? serving.signal : abort.signal;
      void this.inOwnContext(() => this.call(serving, signal, call)).then(settled);
    }
    return (why) => {
      this.logger.error(`${this.name} failed: ${why}`);
      const error = new DOMException(why, 'TimeoutError');
      this.inOwnContext(() => this.report(call, 'failed', error));
      abort.abort(error);
    };
  }

  leftOut(): void {
    this.logger.warn(`${this.name} is due and still runs: this time is left out`);
  }

  private get serving(): Leadership | undefined {
    return this.leadership?.signal.aborted === false ? this.leadership : undefined;
  }

  private call(leadership: Leadership, signal: AbortSignal, call: Call): Promise<End> {
    const { dueAt, attempt } = call.run;
    const method = async (): Promise<unknown> => this.method.run(leadership.fence, signal, { dueAt, attempt });
    const end = (how: End, error?: unknown): End => {
      this.running = undefined;
      this.report(call, how.outcome, error);
      return how;
    };
    this.running = call;
    call.ended = presentRun
      .run(call, () => this.host.jobs.observed(call.run, method))
      .then(
        () => end(this.returned(leadership)),
        (error: unknown) => end(this.threw(error, leadership, signal), error),
      );
    return call.ended;
  }

  /** A method that takes the signal and returns after the abort may have left work undone. */
  private returned(leadership: Leadership): End {
    if (!(leadership.signal.aborted && this.method.takesSignal)) return { outcome: 'done' };
    return {
      outcome: 'interrupted',
      error: 'The method returned after leadership had ended and its signal was aborted.',
    };
  }

  private threw(thrown: unknown, leadership: Leadership, signal: AbortSignal): End {
    const { name, stack } = (thrown ?? {}) as Partial<Error>;
    const error = errorText(thrown);
    const isDeposed = leadership.signal.aborted;
    const isAbort = signal.aborted && (name === 'AbortError' || thrown === signal.reason);
    if (!isAbort) this.logger.error(`${this.name} failed: ${error}`, stack);
    else if (isDeposed) this.logger.log(`${this.name} has ended its run, because leadership is over`);
    return { outcome: isDeposed ? 'interrupted' : 'failed', error };
  }

  private report(call: Call, outcome: End['outcome'], error: unknown): void {
    if (call.isReported === true) return;
    call.isReported = true;
    const { job, dueAt, attempt } = call.run;
    this.host.jobs.attemptEnded({ name: job, dueAt, attempt, outcome, error });
  }
}

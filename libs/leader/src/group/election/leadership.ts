import type { Clock } from '../../primitives/clock.js';
import type { InContext } from '../../primitives/in-context.js';
import { outsideTrace } from '../../primitives/tracing.js';
import type { Fence } from './election.js';
import { HookTimer } from './hook-timer.js';

/** User code that runs when a replica begins and stops serving as leader. */
export interface LeadershipHooks {
  elected(fence: Fence, signal: AbortSignal): Promise<void>;
  deposed(): Promise<void>;
  /**
   * Whether `elected` may use `Leadership.untimed`. That needs an async context, which slows down the promises of the
   * whole process.
   */
  readonly makesUntimedCalls?: boolean;
}

export interface LeadershipListener {
  /** Called when this replica starts or stops serving as leader. */
  changed(): void;
  /** A hook threw or timed out. If it was the `elected` hook, the replica cannot serve and must give up leadership. */
  failed(hook: 'elected' | 'deposed', error: unknown): void;
}

/**
 * Runs the leadership hooks for one term after another. Each `elected` is followed by `deposed`, two hooks never run
 * concurrently, and `deposed` never runs without `elected`, however leadership changes in the meantime.
 *
 * The class is level-triggered: it works towards the term that was last passed to `setDesiredTerm`. It skips terms that began and
 * ended while a hook was running.
 */
export class Leadership {
  private desiredTerm: number | undefined;
  private released = false;
  private term: number | undefined;
  private ready = false;
  private abort: AbortController | undefined;
  private work: Promise<void> | undefined;
  private electedTimer: HookTimer | undefined;

  constructor(
    private readonly group: string,
    private readonly hooks: LeadershipHooks,
    private readonly hookTimeoutMs: number,
    private readonly clock: Clock,
    private readonly listener: LeadershipListener,
    private readonly inContext: InContext = outsideTrace,
  ) {}

  /** True when every `@OnElected` method has finished, and this replica still leads in the term for which they ran. */
  get isServing(): boolean {
    return this.ready && !this.released && this.term === this.desiredTerm;
  }

  /** True between `release` and `readmit`, which is while leadership is being transferred or given up. */
  get isReleased(): boolean {
    return this.released;
  }

  /** Sets the term in which this replica leads with up-to-date state and should serve, or undefined if none. */
  setDesiredTerm(term: number | undefined): void {
    if (this.desiredTerm === term) return;
    this.desiredTerm = term;
    if (this.term !== undefined && this.term !== term) this.abortTerm();
    this.reconcile();
  }

  /** Stops acting as leader until `readmit` is called. Resolves when the `elected` and `deposed` hooks are done. */
  async release(): Promise<void> {
    this.released = true;
    this.abortTerm();
    this.listener.changed();
    this.reconcile();
    await this.work;
  }

  readmit(): void {
    this.released = false;
    this.reconcile();
  }

  /**
   * Exempts a call to the group from the timeout of the `elected` hook, if that hook made it. A hook that is slow only
   * because it makes many such calls would fail under every leader, so resigning would not help.
   *
   * @returns Whether the hook made the call, and is already past its timeout.
   */
  untimed(call: Promise<unknown>): boolean {
    return this.electedTimer?.untimed(call) === true && this.electedTimer.isOverdue;
  }

  private get target(): number | undefined {
    return this.released ? undefined : this.desiredTerm;
  }

  private abortTerm(): void {
    this.inContext(() => this.abort?.abort());
  }

  private reconcile(): void {
    if (this.work !== undefined || this.term === this.target) return;
    this.work = outsideTrace(() => this.approach()).finally(() => {
      this.work = undefined;
      this.reconcile();
    });
  }

  private async approach(): Promise<void> {
    while (this.term !== this.target) {
      if (this.term !== undefined) await this.leave();
      else if (this.target !== undefined) await this.enter(this.target);
    }
  }

  private async enter(term: number): Promise<void> {
    const abort = new AbortController();
    this.term = term;
    this.abort = abort;
    const problem = await this.withinTime('elected', () =>
      this.hooks.elected({ group: this.group, term }, abort.signal),
    );
    this.electedTimer = undefined;
    if (problem !== undefined) {
      abort.abort();
      this.listener.failed('elected', problem.error);
      // Do not rerun the failed hook in this term. The listener gives up leadership, which updates `desiredTerm`.
      if (this.desiredTerm === term) this.desiredTerm = undefined;
      return;
    }
    this.ready = true;
    this.listener.changed();
  }

  private async leave(): Promise<void> {
    this.abort?.abort();
    this.abort = undefined;
    this.ready = false;
    this.listener.changed();
    const problem = await this.withinTime('deposed', () => this.hooks.deposed());
    this.term = undefined;
    if (problem !== undefined) this.listener.failed('deposed', problem.error);
  }

  private withinTime(
    hook: 'elected' | 'deposed',
    call: () => Promise<void>,
  ): Promise<{ readonly error: unknown } | undefined> {
    return new Promise((resolve) => {
      const timer = new HookTimer({
        clock: this.clock,
        timeoutMs: this.hookTimeoutMs,
        mayOverrun: () => this.abort?.signal.aborted === false,
        expired: () => resolve({ error: this.timeoutOf(hook) }),
      });
      if (hook === 'elected') this.electedTimer = timer;
      // `deposed` keeps the caller's context, which shows whether a job that it would wait for has itself resigned.
      (hook === 'deposed'
        ? call()
        : this.inContext(() => (this.hooks.makesUntimedCalls === true ? timer.run(call) : call()))
      )
        .then(
          () => resolve(undefined),
          (error: unknown) => resolve({ error }),
        )
        .finally(() => timer.cancel());
    });
  }

  private timeoutOf(hook: 'elected' | 'deposed'): Error {
    const remedy =
      hook === 'elected'
        ? 'No job starts before they do. In @OnElected, start long work such as creating many schedules without awaiting it'
        : 'Shorten the @OnDeposed methods';
    return new Error(
      `the ${hook} hooks of group ${this.group} did not finish within ${this.hookTimeoutMs} ms. ${remedy}, or raise limits.hookTimeoutMs`,
    );
  }
}

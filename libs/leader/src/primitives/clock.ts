import timers from 'node:timers';
import { SleptTime } from './slept-time.js';
import { outsideTrace } from './tracing.js';

/**
 * A replica's source of time and timers. The default uses real time, and tests advance `ManualClock` (from
 * `@quorumkit/leader/testing`) explicitly.
 */
export interface Clock {
  /** Returns the monotonic time in ms. It never decreases, and changes of the wall clock do not affect it. */
  now(): number;
  /**
   * Returns the wall-clock time in ms since 1970. It may jump, so it is used only as data, such as timestamps and due
   * times. The time that is stamped on new log entries converges towards it by at most one hour per day.
   */
  epochMs(): number;
  /**
   * Returns how long the machine has been suspended since `instant`, in ms. `instant` is on the scale of `now`, which
   * does not advance during a suspension. A lease expires as soon as either `now` or this method shows that its time is
   * up. A clock without this method is assumed never to stop.
   */
  sleptSince?(instant: number): number;
  /** Calls `fire` once, no earlier than `at`, which is a time on the scale of `now`. */
  setTimer(at: number, fire: () => void): Timer;
  /**
   * Calls `run` after the I/O events that are already pending have been handled. This combines the proposals of one
   * event loop turn into one batch.
   */
  defer(run: () => void): void;
  /** @internal The shortest interval of periodic checks, in ms. See `checkIntervalOn`. */
  readonly checkIntervalMsMin?: number;
}

/** A timer that was set on a `Clock`. */
export interface Timer {
  cancel(): void;
}

/** The longest delay that Node's timers support. A timer with a longer delay fires immediately. */
const longestTimerMs = 2 ** 31 - 1;

/** Node's own functions, as they were before a test could install fake timers. */
const realTimers = {
  setTimeout: timers.setTimeout,
  clearTimeout: timers.clearTimeout,
  setImmediate: timers.setImmediate,
};

/**
 * The real clock. Its callbacks run outside any OpenTelemetry trace, because a timer that reschedules itself would
 * otherwise extend one trace forever.
 */
export class SystemClock implements Clock {
  private readonly slept = new SleptTime(
    () => performance.now(),
    () => Date.now(),
  );
  private timers: Pick<typeof realTimers, 'setTimeout' | 'clearTimeout'> = globalThis;

  now(): number {
    return this.slept.now();
  }

  epochMs(): number {
    return Date.now();
  }

  setTimer(at: number, fire: () => void): Timer {
    const { setTimeout, clearTimeout } = this.timers;
    let timer: NodeJS.Timeout;
    const arm = (): void => {
      const delayMs = Math.max(0, Math.ceil(at - performance.now()));
      timer = delayMs > longestTimerMs ? setTimeout(arm, longestTimerMs) : setTimeout(outsideTrace, delayMs, fire);
    };
    arm();
    return { cancel: () => clearTimeout(timer) };
  }

  sleptSince(instant: number): number {
    return this.slept.since(instant);
  }

  defer(run: () => void): void {
    // Fake timers await only promises before they advance further.
    if (hasFakeTimers()) void Promise.resolve(run).then(outsideTrace);
    else realTimers.setImmediate(outsideTrace, run);
  }

  /** @internal */
  get checkIntervalMsMin(): number {
    return hasFakeTimers() ? 60_000 : 0;
  }

  /** @internal Sets real timers from now on, because a test does not advance fake ones while it awaits a shutdown. */
  ignoreFakeTimers(): void {
    this.timers = realTimers;
  }
}

/** Recognizes the fake timers of Jest, Vitest and Sinon. */
function hasFakeTimers(): boolean {
  return Object.hasOwn(setTimeout, 'clock');
}

/**
 * Returns the interval of a periodic check that no job waits for. It is longer with fake timers, or a test that advances
 * them by a day would run a million checks.
 */
export function checkIntervalOn(clock: Clock, usualMs: number): number {
  return Math.max(usualMs, clock.checkIntervalMsMin ?? 0);
}

/** Waits on `clock` for `ms`, or until `deadline` if that is earlier. */
export function sleep(clock: Clock, ms: number, deadline = Infinity): Promise<void> {
  return new Promise((resolve) => clock.setTimer(Math.min(clock.now() + ms, deadline), resolve));
}

/** Settles like `work`, unless the deadline passes first. It then settles like `late`, and `work` continues. */
export function within<Result>(
  clock: Clock,
  deadline: number,
  work: Promise<Result>,
  late: () => NoInfer<Result> | Promise<never>,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(deadline, () => resolve(late()));
    void work.then(resolve, reject).finally(() => timer.cancel());
  });
}

/** Waits until `work` has settled in either way, or until the deadline. */
export async function settledBy(clock: Clock, deadline: number, work: Promise<unknown>): Promise<void> {
  await within<unknown>(clock, deadline, Promise.allSettled([work]), () => undefined);
}

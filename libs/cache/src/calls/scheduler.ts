import { sleepCountingClock } from './sleep-counting-clock.js';
import { steadyClock } from './steady-clock.js';

/** Cancels a timer. Calling it after the timer has fired has no effect. */
export type Cancel = () => void;

/**
 * The package's source of time: a monotonic clock in milliseconds, and one-shot timers. `systemScheduler` uses real
 * time. `ManualScheduler` from `@quorumkit/cache/testing` is advanced by the test.
 */
export interface Scheduler {
  now(): number;
  after(delayMs: number, wake: () => void): Cancel;
}

/**
 * The scheduler for the process that grants leases. A slow clock only makes that process wait longer than necessary,
 * whereas a fast clock would expire a lease under which a cache is still serving.
 *
 * The clock is CLOCK_MONOTONIC, which advances while the process is paused but not while the machine is suspended. The
 * timers do not keep the process alive.
 */
export const systemScheduler: Scheduler = Object.freeze<Scheduler>({
  now: steadyClock(),
  after(delayMs, wake) {
    const timer = setTimeout(wake, delayMs);
    timer.unref();
    return () => clearTimeout(timer);
  },
});

/**
 * The scheduler for a process that holds a lease. Its clock also counts time in which the machine was suspended, so
 * that a suspension cannot extend a lease.
 */
export const leaseholderScheduler: Scheduler = Object.freeze<Scheduler>({
  ...systemScheduler,
  now: sleepCountingClock(systemScheduler.now, () => Date.now()),
});

import type { Clock } from '@quorumkit/leader/internal';
import { Prng } from './prng.js';
import type { World } from './world.js';

/** Cancels a timer or listener. It has no effect once the callback has run. */
export type Cancel = () => void;

/** The time of a correct wall clock when the simulation starts, in ms since 1970. */
export const firstWallTimeMs = Date.UTC(2030, 0, 1);

/** A smaller delay would be lost to floating-point rounding, so a timer would fire early and be set again forever. */
const timerResolutionMs = 0.001;

/**
 * A simulated process with its own clocks, timers and randomness. A kill ends the current incarnation and discards its
 * memory and pending work.
 */
export class VirtualProcess {
  /**
   * The incarnation number, which every kill increments. Timers and responses for an earlier incarnation are not
   * delivered.
   */
  incarnation = 1;
  isAlive = false;
  /** The process runs no code and receives no messages before this simulated time. */
  pausedUntil = 0;
  /** The process's wall clock at simulated time 0, in ms since 1970. Clock faults change it. */
  wallOffsetMs = firstWallTimeMs;
  random: Prng;
  /** A random offset of this process's monotonic clock, so that readings from two processes are not comparable. */
  private monotonicOffsetMs: number;
  private readonly endings = new Set<() => void>();

  constructor(
    readonly name: string,
    readonly world: World,
    seed: number,
  ) {
    this.random = new Prng(seed);
    this.monotonicOffsetMs = 1_000 + this.random.integer(0, 100_000);
  }

  get monotonicNow(): number {
    return this.world.now + this.monotonicOffsetMs;
  }

  get isPaused(): boolean {
    return this.pausedUntil > this.world.now;
  }

  /** Schedules a callback in this process. It never runs if the process is killed first. */
  after(delayMs: number, run: () => void, label = 'timer'): Cancel {
    return this.world.schedule(this.world.now + Math.max(0, delayMs), label, run, this);
  }

  /**
   * Registers a callback for when this incarnation is killed. It is meant for other processes that observe this one.
   */
  onKilled(ended: () => void): Cancel {
    this.endings.add(ended);
    return () => this.endings.delete(ended);
  }

  start(): void {
    this.isAlive = true;
    this.pausedUntil = 0;
    this.monotonicOffsetMs = 1_000 + this.random.integer(0, 100_000) - this.world.now;
  }

  kill(): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    this.incarnation += 1;
    const endings = [...this.endings];
    this.endings.clear();
    for (const ended of endings) ended();
  }

  pause(ms: number): void {
    if (this.isAlive) this.pausedUntil = Math.max(this.pausedUntil, this.world.now + ms);
  }

  clock(): Clock {
    return {
      now: () => this.monotonicNow,
      epochMs: () => Math.floor(this.world.now + this.wallOffsetMs),
      setTimer: (at, fire) => {
        const left = at - this.monotonicNow;
        return { cancel: this.after(left > 0 ? Math.max(left, timerResolutionMs) : 0, fire) };
      },
      defer: (run) => void this.after(0, run, 'defer'),
    };
  }

  scheduler(): { now(): number; after(delayMs: number, wake: () => void): Cancel } {
    return { now: () => this.monotonicNow, after: (delayMs, wake) => this.after(delayMs, wake) };
  }
}

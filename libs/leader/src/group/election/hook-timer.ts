import { AsyncLocalStorage } from 'node:async_hooks';
import type { Clock, Timer } from '../../primitives/clock.js';

/** How long the hooks may take including their untimed calls. It equals the largest `limits.hookTimeoutMs`. */
const totalMsMax = 600_000;
const recheckMs = 100;

interface HookTimerPorts {
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** Whether the hooks may exceed the timeout. They may not while a transfer or a shutdown waits for them. */
  mayOverrun(): boolean;
  expired(): void;
}

/** Times one call of the leadership hooks. The time in which they wait for an `untimed` call does not count. */
export class HookTimer {
  /** True if the hooks have continued past the timeout because of their untimed calls. */
  isOverdue = false;
  private readonly context = new AsyncLocalStorage<true>();
  private readonly startedAt: number;
  private callsInFlight = 0;
  private countedMs = 0;
  private countedUntil: number;
  private timer: Timer;

  constructor(private readonly ports: HookTimerPorts) {
    this.startedAt = this.countedUntil = ports.clock.now();
    this.timer = ports.clock.setTimer(this.startedAt + ports.timeoutMs, () => this.check());
  }

  run(hooks: () => Promise<void>): Promise<void> {
    return this.context.run(true, hooks);
  }

  /**
   * Stops the count until `call` settles, and returns true. It does so only if the hooks made the call, so that other
   * callers cannot extend a hook that hangs.
   */
  untimed(call: Promise<unknown>): boolean {
    if (this.context.getStore() === undefined) return false;
    const settled = (): void => this.count(-1);
    this.count(1);
    call.then(settled, settled);
    return true;
  }

  cancel(): void {
    this.timer.cancel();
  }

  private count(addedCalls: number): void {
    const now = this.ports.clock.now();
    if (this.callsInFlight === 0) this.countedMs += now - this.countedUntil;
    this.countedUntil = now;
    this.callsInFlight += addedCalls;
  }

  private check(): void {
    const { ports } = this;
    const now = ports.clock.now();
    this.count(0);
    const isUsedUp = this.countedMs >= ports.timeoutMs || now - this.startedAt >= totalMsMax;
    if (isUsedUp || !ports.mayOverrun()) {
      this.cancel();
      return ports.expired();
    }
    this.isOverdue = true;
    this.timer = ports.clock.setTimer(now + recheckMs, () => this.check());
  }
}

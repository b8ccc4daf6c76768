import type { Effects } from '@quorumkit/raft';
import type { Clock, Timer } from '../../primitives/clock.js';
import { outsideTrace } from '../../primitives/tracing.js';
import type { DriverListener } from './group-driver.js';

type Output = Pick<Effects, 'accepted' | 'rejected' | 'restore' | 'committed' | 'reads' | 'trace'>;

/** The serial loop and the timer of a driver that runs a protocol: one input is processed at a time. */
export abstract class SerialDriver<Input> {
  protected stopped = false;
  private readonly inputs: Input[] = [];
  private running = false;
  private timer: Timer | undefined;
  private timerAt = Infinity;

  constructor(
    private readonly clock: Clock,
    protected readonly listener: DriverListener,
  ) {}

  /** Processes an input immediately, or queues it if another input is being processed. */
  submit(input: Input): void {
    if (this.stopped) return;
    this.inputs.push(input);
    if (!this.running) (this.listener.inContext ?? outsideTrace)(() => this.runLoop());
  }

  /** Re-arms the timer, because the listener's `nextDeadline` may have become earlier. */
  deadlineChanged(): void {
    if (!this.running && !this.stopped) this.armTimer();
  }

  /** Stops accepting input. Writes that have already started still complete. */
  stop(): void {
    this.stopped = true;
    this.inputs.length = 0;
    this.timer?.cancel();
    this.timer = undefined;
  }

  /** Passes one input to the protocol, and performs the effects. */
  protected abstract process(input: Input, now: number): void;
  /** Returns the time at which the protocol needs its next tick. */
  protected abstract nextTickAt(): number;
  protected abstract onTimer(): void;

  protected runLoop(): void {
    this.running = true;
    try {
      do {
        for (let input = this.inputs.shift(); input !== undefined; input = this.inputs.shift())
          this.process(input, this.clock.now());
        this.listener.settled();
      } while (this.inputs.length > 0);
    } catch (error) {
      this.fail(error);
    } finally {
      this.running = false;
    }
    if (!this.stopped) this.armTimer();
  }

  protected notify(effects: Output): void {
    const { listener } = this;
    if (effects.accepted.length > 0) listener.accepted(effects.accepted);
    if (effects.rejected.length > 0) listener.rejected(effects.rejected);
    if (effects.restore !== undefined) listener.restore(effects.restore);
    if (effects.committed.length > 0) listener.committed(effects.committed);
    if (effects.reads.length > 0) listener.reads(effects.reads);
    for (const event of effects.trace) listener.trace(event);
  }

  protected fail(error: unknown): void {
    if (this.stopped) return;
    this.stop();
    this.listener.fatal(error);
  }

  // The timer is only ever moved to an earlier time. A timer that fires too early costs one check, which is cheaper
  // than rescheduling it at every heartbeat.
  private armTimer(): void {
    const at = Math.min(this.nextTickAt(), this.listener.nextDeadline());
    if (at >= this.timerAt || at === Infinity) return;
    this.timer?.cancel();
    this.timerAt = at;
    this.timer = this.clock.setTimer(at, () => {
      this.timerAt = Infinity;
      if (!this.stopped) this.onTimer();
    });
  }
}

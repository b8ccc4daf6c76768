import { slowCallMs } from './better-placed.js';

const memoryMs = 6000;
/** A process that uses this share of a core is late because of its own work, and not because it was stopped. */
const busyShare = 0.25;
/** A call needs about this many turns of the event loop. */
const turnsPerCall = 3;
/** One long pause, or two, is not a lasting fault. */
const stallsMin = 3;
const stallMsMin = 250;

interface Tick {
  readonly at: number;
  readonly lateMs: number;
  /** The CPU time that the process has used so far. */
  readonly cpuMs: number;
}

/** Derives from the lateness of a periodic timer how much this process delays its own calls. */
export class OwnDelays {
  private ticks: readonly Tick[] = [];

  ticked(tick: Tick): void {
    // A tick is kept while the interval that it begins is recent, so that there is a basis for the CPU time.
    const all = [...this.ticks, tick];
    this.ticks = all.filter((_, offset) => tick.at - (all[offset + 1] ?? tick).at < memoryMs);
  }

  get isBusy(): boolean {
    const [first, last] = [this.ticks[0], this.ticks.at(-1)];
    return first !== undefined && last !== undefined && last.cpuMs - first.cpuMs >= busyShare * (last.at - first.at);
  }

  /** The delay of a call that this process's own work explains. An occasional pause explains no lasting delay. */
  get busyMs(): number {
    const lateMs = this.ticks.reduce((sum, tick) => sum + tick.lateMs, 0);
    if (!this.isBusy || lateMs < memoryMs / 4) return 0;
    return turnsPerCall * Math.max(...this.ticks.map((tick) => tick.lateMs));
  }

  /** Whether a recent pause, for any reason, was long enough to make a call slow. */
  get hasStalled(): boolean {
    return this.ticks.some(({ lateMs }) => lateMs >= slowCallMs);
  }

  /** The longest recent stall, if the process has stalled repeatedly and for most of the time. */
  get stallMs(): number | undefined {
    const stalls = this.ticks.map(({ lateMs }) => lateMs).filter((lateMs) => lateMs >= stallMsMin);
    const isLasting = stalls.length >= stallsMin && stalls.reduce((sum, ms) => sum + ms, 0) >= memoryMs / 2;
    return isLasting ? Math.round(Math.max(...stalls)) : undefined;
  }
}

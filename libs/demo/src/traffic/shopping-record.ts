import type { TrafficMark, TrafficView } from '@toystore/contracts';

export const tickMs = 100;
const ticksMax = 300;
const marksMax = 40;
/** The latency percentiles of each chart point cover the orders of this many preceding milliseconds. */
const latencyWindowMs = 1_000;

/** An action such as killing a process, with the monotonic times at which it started and took effect. */
export interface LabAction {
  readonly kind: TrafficMark['kind'];
  readonly text: string;
  readonly fromMs: number;
  readonly doneMs: number;
}

interface RecordedAction extends LabAction {
  silentMs: number;
  isSilent: boolean;
}

interface Tick {
  orders: number;
  reads: number;
  p50Ms: number | null;
  p99Ms: number | null;
}

const harmful: ReadonlySet<TrafficMark['kind']> = new Set(['kill', 'pause', 'cut', 'fault']);

/** Records the simulated traffic per interval, and how long no order was acknowledged after each injected fault. */
export class ShoppingRecord {
  private readonly ticks: Tick[] = [];
  /** Orders of the last second, for the percentiles. */
  private readonly recent: { readonly atMs: number; readonly tookMs: number }[] = [];
  private readonly actions: RecordedAction[] = [];
  private tick: Tick = emptyTick();
  private tickEndMs: number;
  /** The time of the last acknowledgement or, before the first one, the time from which orders are expected. */
  private gapFromMs: number | undefined;
  private endedAtMs: number | undefined;
  private orders = 0;
  private reads = 0;
  private unplaced = 0;
  private longestSilenceMs = 0;

  /** @param startedAtMs the start time on a monotonic clock. All other times must come from the same clock. */
  constructor(startedAtMs: number) {
    this.tickEndMs = startedAtMs + tickMs;
  }

  /** Starts the first gap, because the store may be unavailable before it has acknowledged any order. */
  expectOrders(fromMs: number): void {
    this.gapFromMs = fromMs;
  }

  acknowledged({ sentAtMs, atMs }: { readonly sentAtMs: number; readonly atMs: number }): void {
    this.orders += 1;
    if (this.endedAtMs !== undefined) return;
    this.closeTicks(atMs);
    this.tick.orders += 1;
    this.recent.push({ atMs, tookMs: atMs - sentAtMs });
    const before = this.gapFromMs ?? atMs;
    this.longestSilenceMs = Math.max(this.longestSilenceMs, atMs - before);
    this.gapFromMs = atMs;
    for (const action of this.actions) {
      if (!action.isSilent || atMs < action.fromMs) continue;
      action.silentMs = Math.max(action.silentMs, atMs - Math.max(before, action.fromMs));
      // Only an order sent after the fault ends the outage, because responses of a dead leader may still be in flight.
      if (sentAtMs >= action.doneMs) action.isSilent = false;
    }
  }

  queried(atMs: number): void {
    this.reads += 1;
    if (this.endedAtMs !== undefined) return;
    this.closeTicks(atMs);
    this.tick.reads += 1;
  }

  notPlaced(): void {
    this.unplaced += 1;
  }

  note(action: LabAction): void {
    if (this.endedAtMs !== undefined) return;
    this.actions.push({
      ...action,
      silentMs: 0,
      isSilent: harmful.has(action.kind) && this.gapFromMs !== undefined,
    });
    if (this.actions.length > marksMax) this.actions.shift();
  }

  /** Stops the clock, which also ends an open outage. Later responses only add to the numbers of orders and reads. */
  end(atMs: number): void {
    this.endedAtMs ??= atMs;
  }

  view(
    nowMs: number,
  ): Pick<TrafficView, 'tickMs' | 'orders' | 'reads' | 'p50Ms' | 'p99Ms' | 'marks'> & Pick<TrafficView, 'totals'> {
    const atMs = this.endedAtMs ?? nowMs;
    this.closeTicks(atMs);
    const { ticks, orders, reads, unplaced } = this;
    const openOutageMs = this.gapFromMs === undefined ? 0 : atMs - this.gapFromMs;
    return {
      tickMs,
      orders: ticks.map((tick) => tick.orders),
      reads: ticks.map((tick) => tick.reads),
      p50Ms: ticks.map((tick) => tick.p50Ms),
      p99Ms: ticks.map((tick) => tick.p99Ms),
      marks: this.actions.map((action) => this.markOf(action, atMs)),
      totals: {
        orders,
        reads,
        unplaced,
        longestSilenceMs: Math.round(Math.max(this.longestSilenceMs, openOutageMs)),
      },
    };
  }

  private markOf({ kind, text, fromMs, silentMs, isSilent }: RecordedAction, atMs: number): TrafficMark {
    const mayCauseOutage = harmful.has(kind) && this.gapFromMs !== undefined;
    const untilNowMs = isSilent ? atMs - Math.max(fromMs, this.gapFromMs ?? fromMs) : 0;
    return {
      kind,
      text,
      agoMs: Math.round(atMs - fromMs),
      silentMs: mayCauseOutage ? Math.round(Math.max(silentMs, untilNowMs)) : null,
      isSilent,
    };
  }

  private closeTicks(nowMs: number): void {
    // After a stall that is longer than the retained history, skip the intervals that would be dropped anyway.
    const missed = Math.floor((nowMs - this.tickEndMs) / tickMs) - ticksMax;
    if (missed > 0) this.tickEndMs += missed * tickMs;
    while (nowMs >= this.tickEndMs) {
      while (this.recent[0] !== undefined && this.recent[0].atMs < this.tickEndMs - latencyWindowMs)
        this.recent.shift();
      const latenciesMs = this.recent.map((order) => order.tookMs).sort((left, right) => left - right);
      this.tick.p50Ms = quantile(latenciesMs, 0.5);
      this.tick.p99Ms = quantile(latenciesMs, 0.99);
      this.ticks.push(this.tick);
      if (this.ticks.length > ticksMax) this.ticks.shift();
      this.tick = emptyTick();
      this.tickEndMs += tickMs;
    }
  }
}

function emptyTick(): Tick {
  return { orders: 0, reads: 0, p50Ms: null, p99Ms: null };
}

/** Returns a quantile of sorted values by the nearest-rank method. */
function quantile(sorted: readonly number[], share: number): number | null {
  const value = sorted[Math.max(0, Math.ceil(sorted.length * share) - 1)];
  return value === undefined ? null : Math.round(value * 10) / 10;
}

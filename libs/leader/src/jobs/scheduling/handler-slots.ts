import type { HandlerPolicy } from '../core/decide-job.js';
import { RecordQueue } from './record-queue.js';

/** The state of one schedule with respect to the concurrency limit of its `@LeaderJob` handler. */
export interface SlotUse {
  readonly isRunning: boolean;
  /** True if a call of the handler's method for this schedule has timed out and is still running. */
  readonly isOverrunning: boolean;
  readonly needsSlot: boolean;
  /** A run is due, but cannot start because this schedule's previous run has timed out and not yet returned. */
  readonly isBlocked: boolean;
}

const defaultOverrunsMax = 100;

/**
 * Returns how many timed-out calls of a handler may keep running without occupying a concurrency slot. The limit bounds
 * the memory and connections that they hold.
 */
export function overrunsMaxOf({ concurrency, overrunsMax }: HandlerPolicy): number {
  return overrunsMax ?? Math.max(defaultOverrunsMax, concurrency);
}

/** Tracks which schedules of a `@LeaderJob` handler are running, and which are queued by its concurrency limit. */
export class HandlerSlots {
  readonly running = new Set<string>();
  readonly overrunning = new Set<string>();
  /** The schedules that are queued by the concurrency limit. */
  readonly queue = new RecordQueue();
  /** The schedules with a due run that is blocked by their own timed-out call. */
  readonly blocked = new RecordQueue();
  /** Orders the handlers by when each last started a run from its `queue`. */
  lastTurn = 0;

  /** The schedule that has waited longest. */
  get next(): string | undefined {
    return this.queue.first?.name;
  }

  mayStart(name: string, handler: HandlerPolicy): boolean {
    const running = this.running.size - Number(this.running.has(name));
    const overrunning = this.overrunning.size - Number(this.overrunning.has(name));
    const taken = running + Math.max(0, overrunning - overrunsMaxOf(handler));
    return taken < handler.concurrency && (this.next ?? name) === name;
  }

  set(name: string, { isRunning, isOverrunning, needsSlot, isBlocked }: SlotUse, now: number): void {
    if (isRunning) this.running.add(name);
    else this.running.delete(name);
    if (isOverrunning) this.overrunning.add(name);
    else this.overrunning.delete(name);
    if (needsSlot) this.queue.add(name, now);
    else this.queue.delete(name);
    if (isBlocked) this.blocked.add(name, now);
    else this.blocked.delete(name);
  }
}

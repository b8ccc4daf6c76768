import type { RunReport } from '@toystore/report';
import type { History, HistoryRecorder, OrderEvent, ReadEvent } from './history.js';

/** The maximum number of recorded product reads. It bounds a long run's memory and the time of the final checks. */
const readsMaxDefault = 200_000;

export class HistoryLog implements HistoryRecorder {
  private readonly reads: ReadEvent[] = [];
  private readonly orders: OrderEvent[] = [];
  private readsOmitted = 0;
  private lastServedNumber: number | undefined;

  constructor(
    private readonly startMs: number,
    private readonly readsMax: number = readsMaxDefault,
  ) {}

  read(event: ReadEvent): void {
    if (this.reads.length < this.readsMax) this.reads.push(this.sinceStart(event));
    else this.readsOmitted += 1;
  }

  order(event: OrderEvent): void {
    this.orders.push(this.sinceStart(event));
  }

  served(orderNumber: number): void {
    this.lastServedNumber = orderNumber;
  }

  /** Returns the history, including the results of each shopper's final lookup of its orders in `runs`. */
  complete(runs: readonly RunReport[]): History {
    return {
      reads: this.reads,
      readsOmitted: this.readsOmitted,
      orders: this.orders,
      mismatches: runs.flatMap(({ mismatches }) => mismatches),
      unverified: runs.reduce((sum, { orders }) => sum + orders.unverified, 0),
      lastServedNumber: this.lastServedNumber,
      wrongAnswers: runs.flatMap(({ wrongAnswers }) => wrongAnswers),
      otherOrders: [],
    };
  }

  private sinceStart<T extends ReadEvent | OrderEvent>(event: T): T {
    return { ...event, sentMs: event.sentMs - this.startMs, endedMs: event.endedMs - this.startMs };
  }
}

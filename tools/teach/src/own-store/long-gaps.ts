import { stockToLeave } from './stock-checks.js';
import type { Order, Trial } from './trial.js';

const ordersMax = 80;
const durationMsMax = 15_000;
const sampleSize = 5;

/** The long series of orders in `catch-up`, of which each replica misses one. */
export class LongGaps {
  private readonly gaps: Order[][] = [];

  /** @param spare how many units of each item may still be sold, before the check's other orders are subtracted */
  private constructor(
    private readonly trial: Trial,
    private readonly spare: Map<string, number>,
    private readonly length: number,
  ) {}

  /**
   * Divides the stock among the replicas. It is read only once, because a later read would depend on the cache.
   *
   * @param otherOrders how many orders of the check must succeed besides these
   */
  static async plan(trial: Trial, otherOrders: number): Promise<LongGaps> {
    const spare = new Map<string, number>();
    let total = 0;
    for (const name of trial.file.items) {
      const stock = await trial.stockOf(name);
      spare.set(name, stock - stockToLeave(stock));
      total += stock - stockToLeave(stock);
    }
    return new LongGaps(trial, spare, Math.min(ordersMax, Math.floor((total - otherOrders) / trial.replicas.length)));
  }

  /** The acknowledged orders. */
  get orders(): readonly Order[] {
    return this.gaps.flat();
  }

  /** Sends one gap's orders, one at a time. An order that does not succeed only makes the gap shorter. */
  async place(others: readonly Order[]): Promise<void> {
    const { trial, spare } = this;
    const left = (name: string): number => (spare.get(name) ?? 0) - others.filter((each) => each.name === name).length;
    const gap: Order[] = [];
    const endAt = performance.now() + durationMsMax;
    trial.log(`A series of up to ${Math.max(0, this.length)} orders begins.`);
    await trial.events.fold(async () => {
      for (let sent = 0; sent < this.length && performance.now() < endAt; sent++) {
        const name = trial.file.items.reduce((most, each) => (left(each) > left(most) ? each : most));
        spare.set(name, (spare.get(name) ?? 0) - 1);
        const result = await trial.buy(name, 1);
        if (result?.kind === 'placed') gap.push({ name, number: result.orderNumber });
      }
    });
    this.gaps.push(gap);
  }

  /** Adds some orders of each gap to `others`, and omits every number that two orders have received. */
  sampleWith(others: readonly Order[]): readonly Order[] {
    const all = [...others, ...this.orders];
    const isUnique = (order: Order): boolean => all.filter(({ number }) => number === order.number).length === 1;
    return [...others.filter(isUnique), ...this.gaps.flatMap((gap) => sampleOf(gap.filter(isUnique)))];
  }
}

/** Returns evenly spaced orders, including the first and the last. */
function sampleOf(orders: readonly Order[]): readonly Order[] {
  const step = Math.ceil(orders.length / (sampleSize - 1));
  return orders.filter((_, at) => at % step === 0 || at === orders.length - 1);
}

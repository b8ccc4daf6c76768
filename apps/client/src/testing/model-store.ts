import type { History, OrderEvent, ReadEvent } from '../checks/history.js';
import { numbersToLookUp } from '../checks/other-shoppers.js';
import { Prng } from '../random/prng.js';

export type PlantedBug =
  | 'cache-never-invalidated'
  | 'invalidates-after-responding'
  | 'no-stock-check'
  | 'no-stock-check-clamped'
  | 'check-then-act-clamped'
  | 'number-reused'
  | 'order-lost';

export interface ModelOptions {
  readonly seed: number;
  readonly clients: number;
  readonly visits: number;
  readonly toys: number;
  readonly stock: number;
  /**
   * The policy for refilling a toy's stock to `level`. `top-up` refills all toys every few seconds, sold out or not.
   */
  readonly restock: 'never' | 'immediately' | 'periodically' | 'when-low' | 'top-up';
  readonly level: number;
  /** The number of extra shoppers, whose orders change the stock but are left out of the recorded request history. */
  readonly outsiders?: number;
  /** The percentage of orders with an unknown outcome. */
  readonly unknownPercent?: number;
  /** The difference between consecutive order numbers. Default 1. */
  readonly numberStep?: number;
  readonly bug?: PlantedBug;
}

/** Each `yield` lets the scheduler run another process. */
type Process = Generator<void, void>;

const stepMs = 5;
const topUpIntervalMs = 6_000;

/** Runs shoppers against a store with a cache, in an interleaving that the seed determines, and returns their history. */
export function simulateHistory(options: ModelOptions): History {
  return new ModelStore(options).run();
}

class ModelStore {
  private readonly prng: Prng;
  private readonly stock = new Map<string, number>();
  private readonly cache = new Map<string, number>();
  private readonly stored = new Map<number, { toy: string; quantity: number }>();
  private readonly processes: Process[] = [];
  private readonly reads: ReadEvent[] = [];
  private readonly orders: OrderEvent[] = [];
  private nowMs = 0;
  private sales = 0;

  constructor(private readonly options: ModelOptions) {
    this.prng = new Prng(options.seed);
    for (let toy = 0; toy < options.toys; toy += 1) this.stock.set(`toy-${toy}`, options.stock);
  }

  run(): History {
    const { clients, outsiders = 0 } = this.options;
    for (let client = 0; client < clients; client += 1) this.processes.push(this.shopper());
    for (let outsider = 0; outsider < outsiders; outsider += 1) this.processes.push(this.outsider());
    while (this.processes.length > 0) {
      this.nowMs += stepMs;
      this.restockOnSchedule();
      const offset = this.prng.below(this.processes.length);
      if (this.processes[offset]?.next().done === true) this.processes.splice(offset, 1);
    }
    return this.history();
  }

  private history(): History {
    const mismatches = this.orders.flatMap(({ outcome }) =>
      outcome.kind === 'placed' && !this.stored.has(outcome.number)
        ? [{ client: 'client', number: outcome.number, detail: 'lost' }]
        : [],
    );
    const { reads, orders } = this;
    const history = { reads, readsOmitted: 0, orders, mismatches, unverified: 0, wrongAnswers: [], otherOrders: [] };
    const { gaps, outside } = numbersToLookUp(history);
    const otherOrders = [...gaps, ...outside].flatMap((number) => {
      const content = this.stored.get(number);
      return content === undefined ? [] : [{ number, content }];
    });
    return { ...history, otherOrders };
  }

  private *shopper(): Process {
    for (let visit = 0; visit < this.options.visits; visit += 1) {
      const toy = this.randomToy();
      const sentMs = this.nowMs;
      yield;
      const quantity = this.cache.get(toy) ?? this.stockOf(toy);
      this.cache.set(toy, quantity);
      yield;
      this.reads.push({ toy, quantity, sentMs, endedMs: this.nowMs });
      yield;
      if (quantity > 0 && this.prng.below(10) < 7) yield* this.order(toy, 1 + this.prng.below(5));
      yield;
    }
  }

  /** Now and then buys everything that is left of a toy, which causes a restock that the clients cannot foresee. */
  private *outsider(): Process {
    for (let visit = 0; visit < this.options.visits * 5; visit += 1) {
      const toy = this.randomToy();
      if (this.stockOf(toy) > 0 && this.prng.below(30) === 0) yield* this.sell(toy, this.stockOf(toy));
      yield;
    }
  }

  private *order(toy: string, quantity: number): Process {
    const sentMs = this.nowMs;
    const isUnknown = this.prng.below(100) < (this.options.unknownPercent ?? 0);
    yield;
    let outcome: OrderEvent['outcome'] = { kind: 'unknown' };
    if (isUnknown) this.processes.push(this.abandonedOrder(toy, quantity));
    else outcome = yield* this.sell(toy, quantity);
    yield;
    this.orders.push({ toy, quantity, sentMs, endedMs: this.nowMs, outcome, metOutage: isUnknown });
  }

  /** An order whose client has given up. It is dropped, placed late, or debited and then rolled back. */
  private *abandonedOrder(toy: string, quantity: number): Process {
    const outcome = this.prng.below(3);
    yield* this.delay();
    if (outcome === 0) yield* this.sell(toy, quantity);
    if (outcome !== 1 || this.stockOf(toy) <= quantity || this.options.restock !== 'never') return;
    this.stock.set(toy, this.stockOf(toy) - quantity);
    this.cache.delete(toy);
    yield* this.delay();
    this.stock.set(toy, this.stockOf(toy) + quantity);
    this.cache.delete(toy);
  }

  private *sell(toy: string, quantity: number): Generator<void, OrderEvent['outcome']> {
    const { bug, restock, level, numberStep = 1 } = this.options;
    if (restock === 'when-low' && this.stockOf(toy) < Math.min(quantity, 5)) this.refill(toy);
    if (this.stockOf(toy) < quantity && bug?.startsWith('no-stock-check') !== true) return { kind: 'rejected' };
    if (bug === 'check-then-act-clamped') yield* this.delay();
    const left = this.stockOf(toy) - quantity;
    this.stock.set(toy, bug?.endsWith('clamped') === true ? Math.max(left, 0) : left);
    if (restock === 'immediately' && left === 0) this.stock.set(toy, level);
    if (bug !== 'number-reused' || this.sales % 5 !== 4 || this.prng.below(2) === 0) this.sales += 1;
    const number = this.sales * numberStep;
    if (bug !== 'order-lost' || this.sales !== 3) this.stored.set(number, { toy, quantity });
    yield;
    if (bug === 'invalidates-after-responding') this.processes.push(this.invalidateLater(toy));
    else if (bug !== 'cache-never-invalidated') this.cache.delete(toy);
    return { kind: 'placed', number };
  }

  private restockOnSchedule(): void {
    const { restock } = this.options;
    if (restock === 'periodically' && this.prng.below(40) === 0)
      for (const [toy, stock] of this.stock) if (stock === 0) this.refill(toy);
    if (restock === 'top-up' && this.nowMs % topUpIntervalMs === 0)
      for (const toy of this.stock.keys()) this.refill(toy);
  }

  private refill(toy: string): void {
    this.stock.set(toy, this.options.level);
    if (this.options.restock === 'periodically') this.processes.push(this.invalidateLater(toy));
    else this.cache.delete(toy);
  }

  private *invalidateLater(toy: string): Process {
    yield* this.delay();
    this.cache.delete(toy);
  }

  private *delay(): Process {
    for (let steps = this.prng.below(12); steps > 0; steps -= 1) yield;
  }

  private randomToy(): string {
    return `toy-${this.prng.below(this.options.toys)}`;
  }

  private stockOf(toy: string): number {
    return this.stock.get(toy) ?? 0;
  }
}

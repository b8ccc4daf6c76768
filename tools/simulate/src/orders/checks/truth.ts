import type { CommittedEntry } from '@quorumkit/leader';
import type { OrderRequest } from '@toystore/contracts';
import type { OrderCommand, OrderCommandResult, Settlement } from '@toystore/domain/order';
import type { Delivery, StockCommand, StockResult } from '@toystore/domain/catalog';
import type { World } from '../../world/world.js';

/** A stock deduction for one order that the catalog has executed, with its position in the catalog's log. */
export interface Sale {
  readonly intent: number;
  readonly name: string;
  readonly quantity: number;
  readonly sequence: number;
}

export interface Intent extends OrderRequest {
  readonly intent: number;
}

/** A product's stock after an entry of the catalog's log. */
interface StockReading {
  readonly name: string;
  readonly current: number;
  readonly priceCents: number;
}

/**
 * The ground truth: every entry that any replica has applied, recorded once. It checks that all replicas apply the same
 * entries, that orders are placed only for stock that was sold, and that stock is sold only once.
 */
export class Truth {
  readonly intents = new Map<number, Intent>();
  readonly sales = new Map<number, Sale>();
  /** How each order attempt (intent) ended, by its id. */
  readonly settlements = new Map<number, Settlement>();
  readonly intentOfKey = new Map<string, number>();
  /** The deliveries that the catalog has applied, by their unique prices. */
  readonly deliveries = new Map<number | undefined, Delivery & { readonly index: number }>();
  private readonly orderLog = new Map<number, string>();
  private readonly stockLog = new Map<number, string>();
  /** Quantity of each product after each entry that the catalog applied. */
  private readonly stockAt = new Map<number, ReadonlyMap<string, number>>();

  /** The price of each product after the latest entry of the catalog's log, in cents. */
  private prices: ReadonlyMap<string, number> = new Map();
  /** The prices when the catalog first decided about each order attempt (intent), by its id. */
  private readonly pricesAtSale = new Map<number, ReadonlyMap<string, number>>();
  /** What each sale cost when the catalog first executed it, in cents, by the id of the order attempt (intent). */
  private readonly costs = new Map<number, number>();
  /** What each placed order cost, in cents, by order number. */
  private readonly orderCosts = new Map<number, number | undefined>();
  /** The time in the first entry of the order log that has each sale, by the id of the order attempt (intent). */
  private readonly recordedAt = new Map<number, number | undefined>();
  private readonly intentOfOrder = new Map<number, number>();

  /** For each product, the index of the last catalog log entry that restocked it. */
  private readonly restocks = new Map<string, number>();
  /** For each product, the catalog log index of its last complete restock (see `restockAcknowledged`). */
  private readonly restocksKnown = new Map<string, number>();

  /** The highest term of an order leader whose request the catalog has executed. */
  private debitTerm = 0;

  constructor(private readonly world: World) {}

  /** @returns whether this is the first replica to apply the entry */
  orderApplied(
    replica: string,
    entry: CommittedEntry<OrderCommand>,
    applied: { readonly result: OrderCommandResult; readonly hash: string },
  ): boolean {
    const { index, command } = entry;
    const fact = `${JSON.stringify(command)} → ${JSON.stringify(applied.result)} ${applied.hash}`;
    const known = this.orderLog.get(index);
    if (known !== undefined) {
      if (known !== fact)
        this.world.violate('Same Log', `${replica} applies entry ${index} as ${fact}, and another replica as ${known}`);
      return false;
    }
    this.orderLog.set(index, fact);
    this.world.trace(`applied ${index} ${fact}`);
    if (command.kind === 'intent' && applied.result.kind === 'opened') {
      this.intents.set(index, { intent: index, key: command.key, name: command.name, quantity: command.quantity });
      this.intentOfKey.set(command.key, index);
    }
    if (command.kind === 'sales')
      for (const intent of command.sales.map((_, offset) => -(command.first + offset)))
        this.recordedAt.getOrInsert(intent, command.recordedAt);
    return true;
  }

  orderSettled(replica: string, intent: number, settlement: Settlement): void {
    const known = this.settlements.get(intent);
    if (known !== undefined) {
      if (JSON.stringify(known) !== JSON.stringify(settlement)) {
        this.world.violate(
          'Same Outcome',
          `${replica} settles intent ${intent} as ${JSON.stringify(settlement)}, before it was ${JSON.stringify(known)}`,
        );
      }
      return;
    }
    this.settlements.set(intent, settlement);
    if (settlement.kind === 'placed') this.orderCosts.set(settlement.number, this.costs.get(intent));
    if (settlement.kind === 'placed') this.intentOfOrder.set(settlement.number, intent);
    const sale = this.sales.get(intent);
    if (settlement.kind === 'placed' && sale === undefined)
      this.world.violate(
        'Placed If Sold',
        `order ${settlement.number} is placed for intent ${intent}, which was never sold`,
      );
    if (settlement.kind === 'placed' && sale !== undefined && sequenceOf(settlement.version) < sale.sequence) {
      this.world.violate(
        'Placed If Sold',
        `order ${settlement.number} reports version ${settlement.version}, but its sale is entry ${sale.sequence}`,
      );
    }
    if (settlement.kind === 'refused' && sale !== undefined)
      this.world.violate(
        'Placed If Sold',
        `intent ${intent} is rejected as ${settlement.reason}, but its stock was sold`,
      );
  }

  /** Checks and records an entry of the catalog's log. Returns the orders that the entry accepted or rejected. */
  stockApplied(
    entry: CommittedEntry<StockCommand>,
    result: StockResult,
    stock: readonly StockReading[],
  ): readonly Intent[] {
    const { index, command } = entry;
    const fact = `${JSON.stringify(command)} → ${JSON.stringify(result)}`;
    const known = this.stockLog.get(index);
    if (known !== undefined) {
      if (known !== fact)
        this.world.violate(
          'Same Log',
          `the catalog applies entry ${index} as ${fact}, and before a restart as ${known}`,
        );
      return [];
    }
    this.stockLog.set(index, fact);
    const before = this.stockAt.get(index - 1) ?? this.latestStock();
    this.stockAt.set(index, new Map(stock.map(({ name, current }) => [name, current])));
    this.prices = new Map(stock.map(({ name, priceCents }) => [name, priceCents]));
    this.world.trace(`stock ${index} ${fact}`);
    if (result.kind === 'restocked') for (const name of result.names) this.restocks.set(name, index);
    const taken = new Map<string, number>();
    const intents = this.executed(entry, result, taken);
    if (command.kind === 'deliver' && result.kind === 'correction' && result.verdict.kind === 'corrected') {
      const { delivery } = command;
      if (this.deliveries.has(delivery.priceCents)) this.world.violate('Adds Up', `entry ${index} repeats a delivery`);
      this.deliveries.set(delivery.priceCents, { ...delivery, index });
      taken.set(delivery.name, -delivery.units);
    }
    // The stock must fall by exactly the units that this entry sells for the first time.
    for (const [name, current] of this.stockAt.get(index) ?? []) {
      const left = (before.get(name) ?? 0) - current;
      if (result.kind !== 'restocked' && result.kind !== 'loaded' && left !== (taken.get(name) ?? 0))
        this.world.violate(
          'Sold Once',
          `entry ${index} takes ${left} of ${name} for new sales of ${taken.get(name) ?? 0}`,
        );
    }
    return intents;
  }

  /** Returns the order attempts (intents) that an entry of the catalog's log executes. */
  private executed(
    { index, command }: CommittedEntry<StockCommand>,
    result: StockResult,
    taken: Map<string, number>,
  ): readonly Intent[] {
    const isExecuted = result.kind === 'debited' || result.kind === 'till' || result.kind === 'sold';
    if (!isExecuted || !('term' in command)) return [];
    if (command.term < this.debitTerm)
      this.world.violate(
        'Terms Rise',
        `entry ${index} executes debits of term ${command.term} after ones of term ${this.debitTerm}`,
      );
    this.debitTerm = Math.max(this.debitTerm, command.term);
    if (command.kind === 'debit' && result.kind === 'debited') this.debited(command, result, { index, taken });
    return command.kind === 'sales' && result.kind === 'sold'
      ? this.soldInSession(command, result, { index, taken })
      : [];
  }

  private debited(
    command: Extract<StockCommand, { kind: 'debit' }>,
    result: Extract<StockResult, { kind: 'debited' }>,
    { index, taken }: { readonly index: number; readonly taken: Map<string, number> },
  ): void {
    result.answers.forEach(({ intent, outcome }, offset) => {
      const debit = command.debits[offset];
      if (outcome !== 'sold' || debit === undefined) return;
      this.sold({ intent, name: debit.name, quantity: debit.quantity, sequence: index }, taken);
    });
  }

  /** Records a batch of sales. Returns the orders that the catalog decided for the first time, without resent ones. */
  private soldInSession(
    { first, orders }: Extract<StockCommand, { kind: 'sales' }>,
    { outcomes }: Extract<StockResult, { kind: 'sold' }>,
    { index, taken }: { readonly index: number; readonly taken: Map<string, number> },
  ): readonly Intent[] {
    return orders.flatMap(({ key, name, quantity }, offset) => {
      const intent = -(first + offset);
      const isNew = !this.intents.has(intent);
      const order = { intent, key, name, quantity };
      if (isNew) {
        this.intents.set(intent, order);
        this.intentOfKey.set(key, intent);
        this.pricesAtSale.set(intent, this.prices);
      }
      // The repeat of a sold order is a placeholder if the price has risen since. Its key shows that it is the same order.
      const known = this.intents.get(intent);
      const soldName = known?.key === key ? known.name : name;
      if (outcomes[offset] === 'sold') this.sold({ intent, name: soldName, quantity, sequence: index }, taken);
      return isNew ? [order] : [];
    });
  }

  /** Called when a restock is complete: each cache has acknowledged its invalidation, or its lease has expired. */
  restockAcknowledged(names: readonly string[]): void {
    for (const name of names)
      this.restocksKnown.set(name, Math.max(this.restockKnown(name), this.restocks.get(name) ?? 0));
  }

  /** Like a complete restock, an acknowledged delivery must show in every later read. */
  deliveryAcknowledged({ name, priceCents }: Delivery): void {
    const index = this.deliveries.get(priceCents)?.index;
    if (index === undefined) this.world.violate('Adds Up', `an acknowledged delivery of ${name} was never applied`);
    else this.restocksKnown.set(name, Math.max(this.restockKnown(name), index));
  }

  /** Returns the catalog log index of the product's last complete restock (see `restockAcknowledged`). */
  restockKnown(name: string): number {
    return this.restocksKnown.get(name) ?? 0;
  }

  /** The stock after entry `sequence` of the catalog's log. */
  quantityAt(name: string, sequence: number): number | undefined {
    for (let index = sequence; index > 0; index--) {
      const stock = this.stockAt.get(index);
      if (stock !== undefined) return stock.get(name);
    }
    return undefined;
  }

  /** The price of a toy in cents when the catalog decided about the order with this key, in a sales session. */
  priceAtSale(key: string, name: string): number | undefined {
    return this.pricesAtSale.get(this.intentOfKey.get(key) ?? NaN)?.get(name);
  }

  /** The cost of a placed order according to the logs, in currency units instead of cents. */
  costOf(number: number): number | undefined {
    const cents = this.orderCosts.get(number);
    return cents === undefined ? undefined : cents / 100;
  }

  /** The start of the minute in which an order was recorded according to the logs, in ms since the Unix epoch. */
  timeOf(number: number): number | undefined {
    const ms = this.recordedAt.get(this.intentOfOrder.get(number) ?? NaN);
    return ms === undefined ? undefined : ms - (ms % 60_000);
  }

  private sold(sale: Sale, taken: Map<string, number>): void {
    const known = this.sales.get(sale.intent);
    if (known === undefined) {
      this.sales.set(sale.intent, sale);
      this.costs.set(sale.intent, (this.prices.get(sale.name) ?? NaN) * sale.quantity);
      taken.set(sale.name, (taken.get(sale.name) ?? 0) + sale.quantity);
      const ended = this.settlements.get(sale.intent);
      if (ended?.kind === 'refused')
        this.world.violate('Placed If Sold', `intent ${sale.intent} is sold after it was rejected`);
      const intent = this.intents.get(sale.intent);
      // The leader logs an order attempt (intent) before it asks the catalog for stock, so the attempt must be known.
      if (intent === undefined)
        this.world.violate('Sold Once', `intent ${sale.intent} is sold, but no replica has applied it`);
      else if (intent.name !== sale.name || intent.quantity !== sale.quantity) {
        this.world.violate(
          'Sold Once',
          `intent ${sale.intent} wants ${intent.quantity} ${intent.name}, sold are ${sale.quantity} ${sale.name}`,
        );
      }
      return;
    }
    if (known.name !== sale.name || known.quantity !== sale.quantity)
      this.world.violate('Sold Once', `intent ${sale.intent} is sold again as something else`);
  }

  private latestStock(): ReadonlyMap<string, number> {
    return this.stockAt.get(Math.max(0, ...this.stockAt.keys())) ?? new Map();
  }
}

function sequenceOf(version: string | undefined): number {
  return Number(version?.split(';')[1] ?? -1);
}

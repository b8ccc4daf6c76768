import {
  type ComputedField,
  computedOf,
  optionalContentOf,
  type OrderContent,
  type OrderView,
  toDecimal,
} from '@toystore/contracts';
import { noFieldLeft, type WithEveryField } from '../../upgrade/snapshot-fields.js';
import { OptionalContents } from './optional-contents.js';
import { OrderBlock, ordersPerBlock } from './order-block.js';
import { OrderTimes } from './order-times.js';
import type { BlockBytes } from './stored-block.js';
import { type StoredPrices, UnitPrices } from './unit-prices.js';

/** A placed order, as every replica stores it. The ledger's state hash does not cover its computed fields. */
export type PlacedOrder = Readonly<OrderView>;

/** The complete state of `PlacedOrders`, for snapshots. */
export interface PlacedContents<Block> {
  readonly names: readonly string[];
  readonly sold: readonly number[];
  readonly blocks: readonly Block[];
  /** The blocks that store the orders' optional fields. Absent while no order has such a field. */
  readonly optional?: readonly Block[] | undefined;
  /**
   * The unit prices, from which costs are computed. Absent while no order has a cost, as in snapshots from before
   * release 0.2.0.
   */
  readonly prices?: StoredPrices;
  /**
   * The blocks that store the orders' times. Absent while no order has one, as in snapshots from before release 0.9.0.
   */
  readonly times?: readonly Block[] | undefined;
}

/** Stores all placed orders. Orders are numbered consecutively from 0, so an order's number is also its position. */
export class PlacedOrders {
  /** The orders, in blocks of `ordersPerBlock`. Every block except the last is full. */
  private blocks: OrderBlock[] = [];
  private names: string[] = [];
  private positions = new Map<string, number>();
  /** Units sold of the product at each position in `names`. */
  private sold: number[] = [];
  private optional = new OptionalContents();
  private prices = new UnitPrices();
  private times = new OrderTimes();

  /** Whether any order has each computed field. */
  get hasComputed(): Readonly<Record<ComputedField, boolean>> {
    return { cost: !this.prices.isEmpty, time: !this.times.isEmpty };
  }

  get hasOptionalContent(): boolean {
    return !this.optional.isEmpty;
  }

  get count(): number {
    const last = this.blocks.at(-1);
    return last === undefined ? 0 : (this.blocks.length - 1) * ordersPerBlock + last.count;
  }

  /** Appends an order and returns its number. */
  place(order: OrderContent & { readonly costCents?: number }, recordedAt?: number): number {
    const { name, quantity, costCents } = order;
    const number = this.count;
    const position = this.positionOf(name);
    this.blockWithRoom().append({ name: position, quantity });
    this.sold[position] = (this.sold[position] ?? 0) + quantity;
    const optional = optionalContentOf(order);
    if (optional !== undefined) this.optional.append(number, optional);
    // Only unit prices are stored, so a cost that is not divisible by the quantity is dropped rather than rounded.
    const hasUnitPrice = costCents !== undefined && costCents % quantity === 0;
    this.prices.append(name, number, hasUnitPrice ? costCents / quantity : null);
    this.times.append(number, recordedAt);
    return number;
  }

  find(number: number): PlacedOrder | undefined {
    const block = this.blocks[Math.floor(number / ordersPerBlock)];
    const position = number % ordersPerBlock;
    if (block === undefined || position >= block.count || !Number.isInteger(number)) return undefined;
    const { name: product, quantity } = block.at(position);
    const name = this.names[product] as string;
    const priceCents = this.prices.find(name, number);
    const computed: { readonly [Field in ComputedField]: OrderView[Field] | undefined } = {
      cost: priceCents === undefined ? undefined : toDecimal(priceCents * quantity),
      time: this.times.find(number),
    };
    return { number, name, quantity, ...this.optional.find(number), ...computedOf(computed) };
  }

  /** Returns up to `countMax` orders, starting with order number `first`. */
  slice(first: number, countMax: number): readonly PlacedOrder[] {
    const orders: PlacedOrder[] = [];
    for (let number = first; orders.length < countMax; number++) {
      const order = this.find(number);
      if (order === undefined) break;
      orders.push(order);
    }
    return orders;
  }

  timesCoverage(orderCount: number): string {
    return this.times.coverage(orderCount);
  }

  /** Returns the units sold of each product, sorted by name. */
  soldByProduct(): readonly { readonly name: string; readonly quantity: number }[] {
    return this.names
      .map((name, position) => ({ name, quantity: this.sold[position] as number }))
      .sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
  }

  contents(): PlacedContents<BlockBytes> {
    const contents = {
      names: this.names,
      sold: this.sold,
      blocks: this.blocks.map((block) => block.written()),
      ...(this.hasOptionalContent && { optional: this.optional.written() }),
      ...(!this.prices.isEmpty && { prices: this.prices.stored() }),
      ...(!this.times.isEmpty && { times: this.times.written() }),
    };
    return contents satisfies WithEveryField<PlacedContents<BlockBytes>, typeof contents>;
  }

  clear(): void {
    this.replaceBy({ names: [], sold: [], blocks: [] });
  }

  replaceBy({ names, sold, blocks, optional, prices, times, ...unread }: PlacedContents<Buffer>): void {
    noFieldLeft(unread);
    this.times = new OrderTimes(times);
    this.prices = new UnitPrices(prices);
    this.optional = new OptionalContents(optional);
    this.names = [...names];
    this.positions = new Map(names.map((name, position) => [name, position]));
    this.sold = [...sold];
    this.blocks = blocks.map((bytes) => OrderBlock.from(bytes));
  }

  private positionOf(name: string): number {
    const known = this.positions.get(name);
    if (known !== undefined) return known;
    this.positions.set(name, this.names.length);
    return this.names.push(name) - 1;
  }

  private blockWithRoom(): OrderBlock {
    const last = this.blocks.at(-1);
    if (last !== undefined && !last.isFull) return last;
    const next = OrderBlock.empty();
    this.blocks.push(next);
    return next;
  }
}

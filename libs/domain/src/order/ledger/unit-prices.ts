/**
 * A run of orders of one product with the same unit price. It starts at order number `first` and ends where the next
 * run starts. `priceCents` is null if the price was not recorded.
 */
type PriceRun = readonly [first: number, priceCents: number | null];

/** The run-length encoded unit prices of each product's orders, as a snapshot stores them. */
export type StoredPrices = readonly (readonly [name: string, runs: readonly PriceRun[]])[];

/**
 * The unit price of every order, run-length encoded per product. Memory grows with the number of price changes, not
 * with the number of orders.
 */
export class UnitPrices {
  private readonly runsByProduct: Map<string, PriceRun[]>;

  constructor(stored: StoredPrices = []) {
    this.runsByProduct = new Map(stored.map(([name, runs]) => [name, [...runs]]));
  }

  get isEmpty(): boolean {
    return this.runsByProduct.size === 0;
  }

  /** Records an order's unit price, or null if unknown. Must be called for every order, by ascending order number. */
  append(name: string, number: number, priceCents: number | null): void {
    const runs = this.runsByProduct.get(name);
    if (priceCents === (runs?.at(-1)?.[1] ?? null)) return;
    if (runs === undefined) this.runsByProduct.set(name, [[number, priceCents]]);
    else runs.push([number, priceCents]);
  }

  /** The unit price of order `number`, which must be an order of the product `name`. */
  find(name: string, number: number): number | undefined {
    const runs = this.runsByProduct.get(name) ?? [];
    let [low, high] = [0, runs.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((runs[middle] as PriceRun)[0] <= number) low = middle + 1;
      else high = middle;
    }
    return runs[low - 1]?.[1] ?? undefined;
  }

  stored(): StoredPrices {
    return [...this.runsByProduct].map(([name, runs]) => [name, [...runs]]);
  }
}

/** The most units that one round of `concurrent-invalidation` sells. */
export const ordersPerRound = 2;

/** What the rounds on one item have shown of its stock, and therefore which reads are provably stale. */
export class StockHistory {
  /** Orders that were not acknowledged. Each may still take a unit, or return one that it has taken. */
  private unknown: number;
  /** How many of these orders may have taken a unit before the latest read. */
  private returnable: number;
  /** The acknowledged sales since the latest read. */
  sales = 0;

  /**
   * @param stock the result of the latest read
   * @param full the highest stock that the item has had
   * @param unknown how many earlier orders of the item were not acknowledged
   */
  constructor(
    public stock: number,
    public full: number,
    unknown = 0,
  ) {
    this.unknown = this.returnable = unknown;
  }

  addRound({ orders, sales }: { readonly orders: number; readonly sales: number }): void {
    this.sales += sales;
    this.unknown += orders - sales;
  }

  /**
   * After a top-up, a read shows at least the full stock less one round's sales and the unknown orders, so only a lower
   * stock can be proved stale.
   */
  isStale(shown: number): boolean {
    const { stock, sales, returnable, full, unknown } = this;
    return shown > stock - sales + returnable && shown <= stock && shown < full - ordersPerRound - unknown;
  }

  addRead(shown: number): void {
    const missing = this.stock - this.sales - shown;
    // A restock hides how many units the unknown orders have taken.
    this.returnable = missing < 0 ? this.unknown : Math.min(this.unknown, this.returnable + missing);
    this.stock = shown;
    this.full = Math.max(this.full, shown);
    this.sales = 0;
  }
}

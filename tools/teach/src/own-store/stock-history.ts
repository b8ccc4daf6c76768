/** What the orders and reads of one item have shown of its stock. */
export class StockHistory {
  /** The units of orders that were not acknowledged. Each may still be taken, or be returned after it was taken. */
  private unknown = 0;
  /** How many of these units may have been taken before the latest read. */
  private returnable = 0;
  /** The units that were sold and acknowledged since the latest read. */
  sales = 0;

  /** @param stock the result of the latest read */
  constructor(public stock: number) {}

  /** The highest stock that the next read can show, unless it is stale or the item was topped up. */
  get stockMax(): number {
    return Math.max(0, this.stock - this.sales + this.returnable);
  }

  addRound({ orders, sales }: { readonly orders: number; readonly sales: number }): void {
    this.sales += sales;
    this.unknown += orders - sales;
  }

  addRead(shown: number): void {
    const missing = this.stock - this.sales - shown;
    // A restock hides how many units the unknown orders have taken.
    this.returnable = missing < 0 ? this.unknown : Math.min(this.unknown, this.returnable + missing);
    this.stock = shown;
    this.sales = 0;
  }
}

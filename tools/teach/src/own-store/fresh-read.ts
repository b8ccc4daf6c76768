import type { StockHistory } from './stock-history.js';
import { Failed, type Trial } from './trial.js';

/** The read after a test order is tested too. A store that tops up after every sale would never end that series. */
const testOrdersMax = 2;

/**
 * Reads the item after its sales, and fails the check if the read is stale. A top-up can produce any stock that a stale
 * read shows, so an order decides: it requests one unit more than the sales have left, which only a top-up can supply.
 */
export async function expectFreshRead(trial: Trial, name: string, history: StockHistory, round: number): Promise<void> {
  for (let testOrders = 0; ; testOrders++) {
    const { stock, sales, stockMax } = history;
    const shown = await trial.stockOf(name);
    history.addRead(shown);
    if (shown <= stockMax || testOrders === testOrdersMax) return;

    const stale = `${name} shows a stock of ${shown} after the sale of ${sales} of ${stock}, in round ${round}`;
    await expectStockLimit(trial, name, shown, stale);
    const quantity = stockMax + 1;
    const kind = (await trial.buy(name, quantity))?.kind;
    if (kind === 'insufficient_stock')
      throw new Failed(`${stale}. It was not topped up, because an order of ${quantity} was rejected.`);
    history.addRound({ orders: quantity, sales: kind === 'placed' ? quantity : 0 });
  }
}

/** An order proves a top-up only in a store that rejects orders beyond its stock. This also waits out an outage. */
async function expectStockLimit(trial: Trial, name: string, shown: number, stale: string): Promise<void> {
  const quantity = 10 * shown + 1000;
  await trial.until(`${stale}, and an order of ${quantity} was not rejected`, async () => {
    const kind = (await trial.buy(name, quantity))?.kind;
    if (kind === 'placed') throw new Failed(`${stale}, and an order of ${quantity} succeeded.`);
    return kind === 'insufficient_stock';
  });
}

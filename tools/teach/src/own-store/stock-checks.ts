import { Failed, NotChecked, type Trial } from './trial.js';

export const restockIntervalMs = 10_000;
/** Python's servers queue only five connections. */
export const simultaneousOrders = 5;

/** What a long series of sales leaves of an item, because some stores refill it before it has sold out. */
export const stockToLeave = (full: number): number => Math.ceil(full / 3);

export async function errors(trial: Trial): Promise<string> {
  const { name, stock } = await trial.stocked(1);
  const requests = {
    'A read of an unknown item': () => trial.read('NoSuchItem'),
    'An order of an unknown item': () => trial.buy('NoSuchItem', 1),
    'A lookup of an unknown order': () => trial.lookUp(987_654_321),
    'An order beyond the stock': () => trial.buy(name, stock + 1),
  };
  for (const [what, send] of Object.entries(requests)) {
    await trial.until(`${what} was not rejected with a 4xx status`, async () => {
      const kind = (await send())?.kind;
      if (kind === 'product' || kind === 'placed' || kind === 'order') throw new Failed(`${what} succeeded.`);
      return kind === 'absent' || kind === 'insufficient_stock';
    });
  }
  return 'Each invalid request was rejected.';
}

/** Each order takes more than half of the stock, but never all of it, so only an early refill can explain a second sale. */
export async function overselling(trial: Trial): Promise<string> {
  let rounds = 0;
  let undecided = 'No order for half of a stock of 3 or more succeeded.';
  for (const name of trial.file.items) {
    const firstStock = await trial.stockOf(name);
    for (let stock = firstStock; stock >= 3 && rounds < 30; rounds++) {
      const quantity = Math.floor(stock / 2) + 1;
      const results = await Promise.all(Array.from({ length: simultaneousOrders }, () => trial.buy(name, quantity)));
      const sales = results.filter((result) => result?.kind === 'placed').length;
      const left = stock - quantity;
      if (sales > 1) {
        const isLow = left < 5 || left < firstStock / 5;
        if (!isLow || !(await showsMoreThan(trial, name, left)))
          throw new Failed(`${sales} orders of ${quantity} succeeded, but ${name} had a stock of ${stock}.`);
        undecided = 'The items were refilled during their first orders. Give them a larger stock.';
      }
      if (sales !== 1) break;
      stock = left;
    }
  }
  if (rounds === 0) throw new NotChecked(undecided);
  return `In ${rounds} rounds, the stock sufficed for one of ${simultaneousOrders} orders, and one succeeded.`;
}

/** An oversold item may have a negative stock, which is not a valid response. */
async function showsMoreThan(trial: Trial, name: string, stock: number): Promise<boolean> {
  try {
    return (await trial.stockOf(name)) > stock;
  } catch (error) {
    if (error instanceof Failed) return false;
    throw error;
  }
}

/** Waits with orders, because reads would also depend on the cache. */
export async function restocking(trial: Trial): Promise<string> {
  if (trial.api === 'stocks') throw new NotChecked('The stock-trading form has no restocking.');
  const name = await sellOut(trial);
  await trial.until(
    `${name} sold out, and could not be ordered again`,
    async () => (await trial.buy(name, 1))?.kind === 'placed',
    restockIntervalMs + trial.timeoutMs,
  );
  return `${name} sold out, and could be ordered again.`;
}

/** Buys the whole stock of an item, and returns its name. */
export async function sellOut(trial: Trial): Promise<string> {
  const { name, stock } = await trial.stocked(1);
  if ((await trial.buy(name, stock + 1))?.kind === 'placed')
    throw new NotChecked(`The store sells more than the stock of ${name}.`);
  if ((await trial.buy(name, stock))?.kind !== 'placed')
    throw new NotChecked(`An order for the whole stock of ${name} did not succeed.`);
  return name;
}

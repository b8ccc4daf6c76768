import { setTimeout as sleep } from 'node:timers/promises';
import { cache } from './cache-checks.js';
import { restockIntervalMs, sellOut, stockToLeave } from './stock-checks.js';
import { Failed, NotChecked, type Trial } from './trial.js';

/** How long an invalidation may take after a restock, which no response acknowledges. */
const graceMs = 2000;
const roundsMax = 200;
const addedRoundsMs = 30_000;

/** One round: sales of one unit in a row, while this many clients read the item. */
interface Round {
  readonly sales: number;
  readonly readers: number;
}

/** Of two sales in a row, the first causes the misses that overlap the second. */
const race: Round = { sales: 2, readers: 3 };

/** What the rounds on one item have done, and the item's stock before them. */
interface Series {
  readonly name: string;
  readonly stock: number;
  readonly rounds: number;
  readonly sales: number;
}

export async function saleInvalidation(trial: Trial): Promise<string> {
  const { sales } = await sellAndRead(trial, 5, { sales: 1, readers: 0 });
  return `The next read showed each of ${sales} sales.`;
}

export async function concurrentInvalidation(trial: Trial): Promise<string> {
  const first = await sellAndRead(trial, 20, race);
  return `No old stock remained after ${await continueRace(trial, first)} rounds of sales during reads.`;
}

/** One unit always remains, so that no restock can explain a high stock. */
async function sellAndRead(trial: Trial, roundsWanted: number, round: Round): Promise<Series> {
  await cache(trial);
  const { name, stock } = await trial.stocked(round.sales + 1);
  const rounds = Math.min(roundsWanted, Math.floor((stock - 1) / round.sales));
  let sales = 0;
  for (let count = 0; count < rounds; count++) {
    sales += await sellDuringReads(trial, name, round);
    const shown = await trial.stockOf(name);
    if (shown > stock - sales)
      throw new Failed(`${name} shows a stock of ${shown} after the sale of ${sales} of ${stock}.`);
  }
  if (sales === 0) throw new NotChecked(`No order of ${name} succeeded.`);
  return { name, stock, rounds, sales };
}

/**
 * Adds rounds on all items, and returns the total. They take long enough to meet a store that tops its items up. After
 * a top-up, a read shows at least the full stock less one round's sales, so only a lower stock can be proved stale.
 */
async function continueRace(trial: Trial, first: Series): Promise<number> {
  const endAt = performance.now() + addedRoundsMs;
  let { rounds } = first;
  const isOver = (): boolean => rounds >= roundsMax || performance.now() >= endAt;
  for (const name of trial.file.items) {
    if (isOver()) break;
    const result = await trial.read(name);
    if (result?.kind !== 'product') continue;
    let stock = result.product.quantity;
    let full = name === first.name ? Math.max(first.stock, stock) : stock;
    while (!isOver() && stock - race.sales >= stockToLeave(full)) {
      const sales = await sellDuringReads(trial, name, race);
      if (sales === 0) break;
      rounds++;
      const shown = await trial.stockOf(name);
      if (shown > stock - sales && shown <= stock && shown < full - race.sales)
        throw new Failed(
          `${name} shows a stock of ${shown} after the sale of ${sales} of ${stock}, in round ${rounds}.`,
        );
      stock = shown;
      full = Math.max(full, shown);
    }
  }
  return rounds;
}

/** Returns the number of acknowledged sales. */
async function sellDuringReads(trial: Trial, name: string, round: Round): Promise<number> {
  let isSelling = true;
  const reading = Array.from({ length: round.readers }, async () => {
    while (isSelling) await trial.read(name);
  });
  let sales = 0;
  for (let order = 0; order < round.sales; order++) if ((await trial.buy(name, 1))?.kind === 'placed') sales++;
  isSelling = false;
  await Promise.all(reading);
  return sales;
}

/** An order proves a read of 0 stale, unless the restock came just between them. It must therefore happen twice. */
export async function restockInvalidation(trial: Trial): Promise<string> {
  await cache(trial);
  let staleReads = 0;
  for (let attempt = 0; attempt < 4; attempt++) {
    const name = await sellOut(trial);
    if ((await trial.stockOf(name)) > 0) continue;
    const noticedBy = await trial.until(`${name} was not restocked`, async () => {
      for (let waitedMs = 0; waitedMs < restockIntervalMs + graceMs; waitedMs += 500) {
        await sleep(500);
        if ((await trial.stockOf(name)) > 0) return 'read';
      }
      return (await trial.buy(name, 1))?.kind === 'placed' && 'order';
    });
    if (noticedBy === 'read') return `Reads of ${name} showed a stock of 0, and then the restock.`;
    if (++staleReads === 2)
      throw new Failed(`${name} was restocked and could be ordered, but its reads still showed 0.`);
  }
  throw new NotChecked('No toy stayed sold out for long enough to be cached with a stock of 0.');
}

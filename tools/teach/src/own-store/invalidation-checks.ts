import { setTimeout as sleep } from 'node:timers/promises';
import { cache } from './cache-checks.js';
import { restockIntervalMs, sellOut } from './stock-checks.js';
import { Failed, NotChecked, type Trial } from './trial.js';

/** How long an invalidation may take after a restock, which no response acknowledges. */
const graceMs = 2000;

export async function saleInvalidation(trial: Trial): Promise<string> {
  return `The next read showed each of ${await sellAndRead(trial, 5, 0)} sales.`;
}

export async function concurrentInvalidation(trial: Trial): Promise<string> {
  return `No old stock remained after ${await sellAndRead(trial, 40, 3)} sales during reads.`;
}

/** Returns the number of sales. One unit always remains, so that no restock can explain a high stock. */
async function sellAndRead(trial: Trial, salesMax: number, readers: number): Promise<number> {
  // Of two sales in a row, the first causes the misses that overlap the second.
  const salesPerRound = readers === 0 ? 1 : 2;
  await cache(trial);
  const { name, stock } = await trial.stocked(salesPerRound + 1);
  let sales = 0;
  for (let sent = salesPerRound; sent <= Math.min(salesMax, stock - 1); sent += salesPerRound) {
    let isSelling = true;
    const reading = Array.from({ length: readers }, async () => {
      while (isSelling) await trial.read(name);
    });
    for (let order = 0; order < salesPerRound; order++) if ((await trial.buy(name, 1))?.kind === 'placed') sales++;
    isSelling = false;
    await Promise.all(reading);
    const shown = await trial.stockOf(name);
    if (shown > stock - sales)
      throw new Failed(`${name} shows a stock of ${shown} after the sale of ${sales} of ${stock}.`);
  }
  if (sales === 0) throw new NotChecked(`No order of ${name} succeeded.`);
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

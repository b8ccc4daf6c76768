import { setTimeout as sleep } from 'node:timers/promises';
import { cache } from './cache-checks.js';
import { expectFreshRead } from './fresh-read.js';
import { restockIntervalMs, sellOut, stockToLeave } from './stock-checks.js';
import { StockHistory } from './stock-history.js';
import { Failed, NotChecked, type Trial } from './trial.js';

/** How long an invalidation may take after a restock, which no response acknowledges. */
const graceMs = 2000;
const roundsMax = 200;
const addedRoundsMs = 30_000;
const pauseMs = 40;
/** Pauses end after this many have caused errors, because recoveries use up the time and unknown orders hide stale reads. */
const disruptionsMax = 3;
const recoveryPollMs = 1000;

/** One round: sales of one unit in a row, while this many clients read the item. */
interface Round {
  readonly sales: number;
  readonly readers: number;
}

/** Of two sales in a row, the first causes the misses that overlap the second. */
const race: Round = { sales: 2, readers: 3 };

interface Outcome {
  readonly orders: number;
  /** The orders that were acknowledged. */
  readonly sales: number;
  /** Whether a request that was sent during a pause has failed. */
  readonly isDisrupted?: boolean;
}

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

/** One unit always remains, so that the item is not restocked for being sold out. */
async function sellAndRead(trial: Trial, roundsWanted: number, round: Round): Promise<Series> {
  await cache(trial);
  const { name, stock } = await trial.stocked(round.sales + 1);
  const history = new StockHistory(stock);
  let rounds = 0;
  let sales = 0;
  while (rounds < roundsWanted && history.stock > round.sales) {
    const outcome = await sellDuringReads(trial, name, round);
    history.addRound(outcome);
    sales += outcome.sales;
    await expectFreshRead(trial, name, history, ++rounds);
  }
  if (sales === 0) throw new NotChecked(`No order of ${name} succeeded.`);
  return { name, stock, rounds, sales };
}

/** Adds rounds on all items, and returns the total. Every second one pauses the catalog, and may wait for a recovery. */
async function continueRace(trial: Trial, first: Series): Promise<number> {
  const endAt = performance.now() + addedRoundsMs;
  let { rounds } = first;
  let disruptions = 0;
  let recoverBy = 0;
  const isOver = (): boolean => rounds >= roundsMax || performance.now() >= endAt;
  for (const name of trial.file.items) {
    if (isOver()) break;
    const result = await trial.read(name);
    if (result?.kind !== 'product') continue;
    const { quantity } = result.product;
    const history = new StockHistory(quantity);
    const left = stockToLeave(name === first.name ? Math.max(first.stock, quantity) : quantity);
    for (let count = 0; !isOver() && history.stock - race.sales >= left; count++) {
      const pauses = count % 2 === 1 && disruptions < disruptionsMax;
      const outcome = await (pauses ? sellDuringPause(trial, name) : sellDuringReads(trial, name, race));
      history.addRound(outcome);
      if (outcome.sales === 0) {
        // One failed order is no reason to give the item up.
        if (pauses) continue;
        if (performance.now() >= recoverBy) break;
        await sleep(recoveryPollMs);
        continue;
      }
      if (outcome.isDisrupted) {
        disruptions++;
        recoverBy = performance.now() + trial.timeoutMs;
      }
      await expectFreshRead(trial, name, history, ++rounds);
    }
  }
  return rounds;
}

/** The first sale causes misses. They queue at the paused catalog with the second sale, so it serves them together. */
async function sellDuringPause(trial: Trial, name: string): Promise<Outcome> {
  if ((await trial.buy(name, 1))?.kind !== 'placed') return { orders: 1, sales: 0 };
  const { reads, order } = await trial.whileCatalogIsPaused(async () => {
    const requests = { reads: Array.from({ length: race.readers }, () => trial.read(name)), order: trial.buy(name, 1) };
    await sleep(pauseMs);
    return requests;
  });
  const wereRead = (await Promise.all(reads)).every((result) => result?.kind === 'product');
  const isPlaced = (await order)?.kind === 'placed';
  return { orders: 2, sales: isPlaced ? 2 : 1, isDisrupted: !wereRead || !isPlaced };
}

async function sellDuringReads(trial: Trial, name: string, round: Round): Promise<Outcome> {
  let isSelling = true;
  const reading = Array.from({ length: round.readers }, async () => {
    while (isSelling) await trial.read(name);
  });
  let sales = 0;
  for (let order = 0; order < round.sales; order++) if ((await trial.buy(name, 1))?.kind === 'placed') sales++;
  isSelling = false;
  await Promise.all(reading);
  return { orders: round.sales, sales };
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

import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type LocalStore, startStore, type VerifyReport } from '@toystore/lab';
import { isRunOk, isWrong, type RunReport, verdict } from '@toystore/report';
import { recordLiveStore } from '../../record-live-store.js';
import type { Recorder } from '@toystore/simulate/recording/recorder';
import { harass } from '../../faults/nemesis.js';
import type { Outage } from '../../faults/outage.js';
import type { CalmPair, Evaluation, Sighting } from '../evaluation.js';
import { describeKill, drawKills } from './kills.js';
import { thisMachine } from './machine.js';
import { letShop } from './shoppers.js';
import { firstLookUp, keepLooking, look } from './sightings.js';

export interface EvaluationOptions {
  readonly seed: number;
  /** The command that repeats it. */
  readonly again: string;
  readonly clients: number;
  /** Shares of the queries that are followed by an order, in rising order. */
  readonly probs: readonly number[];
  /** How long is shopped for each share, with the cache, without it, and while replicas are killed. */
  readonly calmSeconds: number;
  readonly disturbedSeconds: number;
  /** Mean time between the return of a replica and the next death. */
  readonly meanGapMs: number;
  /** The toys that are sold; default: those of the store. */
  readonly toys?: string | undefined;
  /** Records the part in which replicas are killed. */
  readonly recorder?: Recorder | undefined;
  /** Ends the evaluation early: what was measured until then is judged and told. */
  readonly stop: AbortSignal;
  /** Told what is about to happen, and how much of all has been done, 0 to 1. */
  readonly onStep: (step: { readonly what: string; readonly done: number }) => void;
}

/** Toys come back at once when they are sold out: it is answers that are measured, not shelves. */
const endlessStock = { RESTOCK: 'on', RESTOCK_INTERVAL_MS: '200', RESTOCK_LEVEL: '1000000' };
const warmUpSeconds = 1;

/**
 * Shops in two stores of real processes, one without a cache, then in the one with a cache while its replicas are killed.
 * Everything that was started has ended when this returns.
 */
export async function evaluate(options: EvaluationOptions): Promise<Evaluation> {
  const { seed, clients, stop } = options;
  const startedAtMs = Date.now();
  const machine = await thisMachine();
  const steps = new Steps(options);
  const folder = await mkdtemp(join(tmpdir(), 'toystore-evaluation-'));
  const found = await inFolder(folder, async () => {
    steps.begin('starting two stores, one without a cache');
    const stores = await startBoth(folder, options);
    try {
      const calm = await compare(stores, options, steps);
      steps.begin('verifying the store without a cache');
      const withoutCache = { name: 'without a cache', verify: await stores.withoutCache.verify() };
      await stores.withoutCache.stop();
      const endRecording = options.recorder && recordLiveStore(stores.withCache, options.recorder);
      const disturbed = await disturb(stores.withCache, options, steps).finally(endRecording);
      steps.begin('verifying the store');
      const withCache = { name: 'with a cache', verify: await stores.withCache.verify() };
      return { calm, disturbed, stores: [withCache, withoutCache] };
    } finally {
      await Promise.all([stores.withCache.stop(), stores.withoutCache.stop()]);
    }
  });
  const runs = [...found.calm.flatMap((pair) => [pair.withCache, pair.withoutCache]), ...found.disturbed.runs];
  const broken = found.stores.flatMap(({ verify }) => verify.violations);
  const isBroken = runs.some(isWrong) || broken.length > 0;
  if (isBroken)
    options.recorder?.broken(
      broken.length > 0 ? 'Adds Up' : 'Acknowledged Stays',
      broken[0]?.detail ?? 'An order differs from its record.',
    );
  const ok = runs.every(isRunOk) && found.stores.every(({ verify }) => verify.ok);
  if (ok || (stop.aborted && !isBroken)) await rm(folder, { recursive: true, force: true });
  return {
    format: 1,
    ok,
    verdict: verdictOn({ runs, seed, broken, interrupted: stop.aborted }),
    exitCode: isBroken ? 1 : stop.aborted ? 130 : ok ? 0 : 1,
    interrupted: stop.aborted,
    startedAtMs,
    tookMs: Date.now() - startedAtMs,
    seed,
    again: options.again,
    clients,
    machine,
    ...(existsSync(folder) && { evidence: folder }),
    ...found,
  };
}

interface BothStores {
  readonly withCache: LocalStore;
  readonly withoutCache: LocalStore;
}

async function startBoth(folder: string, { toys }: EvaluationOptions): Promise<BothStores> {
  const env = { ...endlessStock, ...(toys !== undefined && { TOYS_CSV: toys }) };
  // One after the other, so that they do not choose the same free ports.
  const withCache = await startStore({ port: 'free', dataDir: join(folder, 'with-cache'), env });
  try {
    const dataDir = join(folder, 'without-cache');
    return {
      withCache,
      withoutCache: await startStore({ port: 'free', dataDir, env: { ...env, CACHE_CAPACITY: '0' } }),
    };
  } catch (error) {
    await withCache.stop();
    throw error;
  }
}

/** Shops for each share of orders in both stores, one right after the other, so that both meet the same machine. */
async function compare(
  { withCache, withoutCache }: BothStores,
  options: EvaluationOptions,
  steps: Steps,
): Promise<readonly CalmPair[]> {
  const { clients, seed, calmSeconds, stop } = options;
  const shopAt = async (store: LocalStore, prob: number, seconds = calmSeconds): Promise<RunReport | undefined> =>
    (await letShop({ url: store.url, clients, prob, seconds, seed, stop }))[0];
  steps.begin('warming up both stores');
  for (const store of [withCache, withoutCache]) await shopAt(store, 0.5, warmUpSeconds);
  const pairs: CalmPair[] = [];
  for (const prob of options.probs) {
    if (stop.aborted) break;
    steps.begin(`${clients} shoppers, ${percent(prob)} of their queries followed by an order`);
    const before = await look(withCache.url);
    const cached = await shopAt(withCache, prob);
    const after = await look(withCache.url);
    const uncached = await shopAt(withoutCache, prob);
    if (cached !== undefined && uncached !== undefined)
      pairs.push({ prob, withCache: cached, withoutCache: uncached, ...cacheUse(before, after) });
  }
  return pairs;
}

/** The same shopping, from many orders to none, while replicas are killed and come back. */
async function disturb(
  store: LocalStore,
  { clients, seed, disturbedSeconds, meanGapMs, probs, stop }: EvaluationOptions,
  steps: Steps,
): Promise<Evaluation['disturbed']> {
  const over = new AbortController();
  const looking = keepLooking(store.url, over.signal);
  const end = new AbortController();
  // Nobody is killed before there is somebody to notice.
  const killing = firstLookUp(store.url, end.signal).then(() =>
    harass(store, drawKills(seed, meanGapMs), { stop: end.signal }),
  );
  // Awaited when the shopping is over; until then nobody is there to hear of a failure.
  killing.catch(() => undefined);
  const runs: RunReport[] = [];
  let outages: readonly Outage[];
  try {
    for (const prob of probs.toReversed()) {
      if (stop.aborted) break;
      steps.begin(`the same while replicas are killed: ${percent(prob)}`);
      runs.push(...(await letShop({ url: store.url, clients, prob, seconds: disturbedSeconds, seed, stop })));
    }
  } finally {
    end.abort();
    outages = await killing;
    over.abort();
  }
  const sightings = await looking;
  return { runs, kills: outages.map((outage) => describeKill(outage, { runs, sightings })), sightings };
}

function cacheUse(before: Sighting, after: Sighting): Pick<CalmPair, 'hitShare' | 'lookUps'> {
  const lookUps = after.lookUps - before.lookUps;
  const hitShare = lookUps === 0 ? null : Math.round(((after.hits - before.hits) / lookUps) * 1_000) / 1_000;
  return { hitShare, lookUps };
}

function verdictOn({
  runs,
  seed,
  broken,
  interrupted,
}: {
  readonly runs: readonly RunReport[];
  readonly seed: number;
  readonly broken: VerifyReport['violations'];
  readonly interrupted: boolean;
}): string {
  const shoppers = verdict({ ok: true, url: '', seed, out: null, interrupted: false, visitsPlanned: 0, runs });
  const stores =
    broken.length === 0 ? 'Every invariant holds on every replica.' : `${broken.length} invariants are BROKEN.`;
  return [...(interrupted ? ['Interrupted.'] : []), shoppers, stores].join(' ');
}

function percent(share: number): string {
  return `${Math.round(share * 100)} %`;
}

/** Counts the steps, of which there are as many as are known at the start. */
class Steps {
  private begun = 0;
  private readonly count: number;

  constructor(private readonly options: EvaluationOptions) {
    this.count = 4 + 2 * options.probs.length;
  }

  begin(what: string): void {
    this.options.onStep({ what, done: this.begun / this.count });
    this.begun += 1;
  }
}

/** The folder of an evaluation that could not be finished is of no use. */
async function inFolder<T>(folder: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    await rm(folder, { recursive: true, force: true });
    throw error;
  }
}

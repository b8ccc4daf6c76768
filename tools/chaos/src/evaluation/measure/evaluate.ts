import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type LocalStore, startStore, type VerifyReport } from '@toystore/lab';
import { isRunOk, isWrong, type RunReport, verdict } from '@toystore/report';
import { recordLiveStore } from '../../record-live-store.js';
import type { Recorder } from '@toystore/simulate/recording/recorder';
import { injectFaults } from '../../faults/nemesis.js';
import type { Outage } from '../../faults/outage.js';
import type { CalmPair, Evaluation, Sighting } from '../evaluation.js';
import { describeKill, generateKills } from './kills.js';
import { thisMachine } from './machine.js';
import { runShoppers } from './shoppers.js';
import { firstLookUp, pollStatus, fetchStatus } from './sightings.js';

export interface EvaluationOptions {
  readonly seed: number;
  /** The command that repeats the evaluation. */
  readonly again: string;
  readonly clients: number;
  /** The probabilities that a query is followed by an order, in ascending order. */
  readonly probs: readonly number[];
  /** Seconds of load per order probability without faults. `disturbedSeconds` applies while replicas are killed. */
  readonly calmSeconds: number;
  readonly disturbedSeconds: number;
  /** The mean time between a replica's recovery and the next kill. */
  readonly meanGapMs: number;
  /** The toy list to sell. Default: the store's own. */
  readonly toys?: string | undefined;
  /** Records the phase of the evaluation in which replicas are killed. */
  readonly recorder?: Recorder | undefined;
  /** Ends the evaluation early. The measurements so far are still checked and reported. */
  readonly stop: AbortSignal;
  /** Called before each step with its description and the overall progress, 0 to 1. */
  readonly onStep: (step: { readonly what: string; readonly done: number }) => void;
}

/** Sold-out toys are restocked immediately, so that a lack of stock does not distort the latencies. */
const endlessStock = { RESTOCK: 'on', RESTOCK_INTERVAL_MS: '200', RESTOCK_LEVEL: '1000000' };
const warmUpSeconds = 1;

/**
 * Runs the workload against two deployments of the toy store, one with a cache and one without. Then runs it against
 * the one with the cache while replicas are killed. All processes have ended when this returns.
 */
export async function evaluate(options: EvaluationOptions): Promise<Evaluation> {
  const { seed, clients, stop } = options;
  const startedAtMs = Date.now();
  const machine = await thisMachine();
  const folder = await mkdtemp(join(tmpdir(), 'toystore-evaluation-'));
  const found = await measure(folder, options).catch(async (error: unknown) => {
    await rm(folder, { recursive: true, force: true });
    throw error;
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
    verdict: verdictOn(runs, broken, options),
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

async function measure(
  folder: string,
  options: EvaluationOptions,
): Promise<Pick<Evaluation, 'calm' | 'disturbed' | 'stores'>> {
  const stepCount = 4 + 2 * options.probs.length;
  let begun = 0;
  const begin: BeginStep = (what) => options.onStep({ what, done: begun++ / stepCount });
  begin('starting two stores, one without a cache');
  const stores = await startBoth(folder, options);
  try {
    const calm = await compare(stores, options, begin);
    begin('verifying the store without a cache');
    const withoutCache = { name: 'without a cache', verify: await stores.withoutCache.verify() };
    await stores.withoutCache.stop();
    const endRecording = options.recorder && recordLiveStore(stores.withCache, options.recorder);
    const disturbed = await measureUnderKills(stores.withCache, options, begin).finally(endRecording);
    begin('verifying the store');
    const withCache = { name: 'with a cache', verify: await stores.withCache.verify() };
    return { calm, disturbed, stores: [withCache, withoutCache] };
  } finally {
    await Promise.all([stores.withCache.stop(), stores.withoutCache.stop()]);
  }
}

type BeginStep = (what: string) => void;

interface BothStores {
  readonly withCache: LocalStore;
  readonly withoutCache: LocalStore;
}

async function startBoth(folder: string, { toys }: EvaluationOptions): Promise<BothStores> {
  const env = { ...endlessStock, ...(toys !== undefined && { TOYS_CSV: toys }) };
  // Start the stores sequentially, so that they do not pick the same free ports.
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

/** Runs each workload on the toy store with and without a cache back to back, so both see the same machine load. */
async function compare(
  { withCache, withoutCache }: BothStores,
  options: EvaluationOptions,
  begin: BeginStep,
): Promise<readonly CalmPair[]> {
  const { clients, seed, calmSeconds, stop } = options;
  const shopAt = async (store: LocalStore, prob: number, seconds = calmSeconds): Promise<RunReport | undefined> =>
    (await runShoppers({ url: store.url, clients, prob, seconds, seed, stop }))[0];
  begin('warming up both stores');
  for (const store of [withCache, withoutCache]) await shopAt(store, 0.5, warmUpSeconds);
  const pairs: CalmPair[] = [];
  for (const prob of options.probs) {
    if (stop.aborted) break;
    begin(`${clients} shoppers, ${percent(prob)} of their queries followed by an order`);
    const before = await fetchStatus(withCache.url);
    const cached = await shopAt(withCache, prob);
    const after = await fetchStatus(withCache.url);
    const uncached = await shopAt(withoutCache, prob);
    if (cached !== undefined && uncached !== undefined)
      pairs.push({ prob, withCache: cached, withoutCache: uncached, ...cacheUse(before, after) });
  }
  return pairs;
}

/** Runs the shoppers at each order probability, from highest to lowest, while replicas are killed and restarted. */
async function measureUnderKills(
  store: LocalStore,
  { clients, seed, disturbedSeconds, meanGapMs, probs, stop }: EvaluationOptions,
  begin: BeginStep,
): Promise<Evaluation['disturbed']> {
  const over = new AbortController();
  const polling = pollStatus(store.url, over.signal);
  const end = new AbortController();
  // Do not kill a replica before the first shopper has sent a query.
  const killing = firstLookUp(store.url, end.signal).then(() =>
    injectFaults(store, generateKills(seed, meanGapMs), { stop: end.signal }),
  );
  // The promise is awaited after the workload. This prevents an unhandled rejection until then.
  killing.catch(() => undefined);
  const runs: RunReport[] = [];
  let outages: readonly Outage[];
  try {
    for (const prob of probs.toReversed()) {
      if (stop.aborted) break;
      begin(`the same while replicas are killed: ${percent(prob)}`);
      runs.push(...(await runShoppers({ url: store.url, clients, prob, seconds: disturbedSeconds, seed, stop })));
    }
  } finally {
    end.abort();
    outages = await killing;
    over.abort();
  }
  const sightings = await polling;
  return { runs, kills: outages.map((outage) => describeKill(outage, { runs, sightings })), sightings };
}

function cacheUse(before: Sighting, after: Sighting): Pick<CalmPair, 'hitShare' | 'lookUps'> {
  const lookUps = after.lookUps - before.lookUps;
  const hitShare = lookUps === 0 ? null : Math.round(((after.hits - before.hits) / lookUps) * 1_000) / 1_000;
  return { hitShare, lookUps };
}

function verdictOn(
  runs: readonly RunReport[],
  broken: VerifyReport['violations'],
  { seed, stop }: EvaluationOptions,
): string {
  const shoppers = verdict({ ok: true, url: '', seed, out: null, interrupted: false, visitsPlanned: 0, runs });
  const stores =
    broken.length === 0 ? 'Every invariant holds on every replica.' : `${broken.length} invariants are BROKEN.`;
  return [...(stop.aborted ? ['Interrupted.'] : []), shoppers, stores].join(' ');
}

function percent(share: number): string {
  return `${Math.round(share * 100)} %`;
}

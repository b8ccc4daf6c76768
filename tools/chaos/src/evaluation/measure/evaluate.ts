import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type LocalStore, startStore, type VerifyReport } from '@toystore/lab';
import { isRunOk, isWrong, type RunReport, verdict } from '@toystore/report';
import { recordLiveStore } from '../../record-live-store.js';
import type { Recorder } from '@toystore/simulate/recording/recorder';
import type { Evaluation } from '../evaluation.js';
import { Experiment, type ExperimentOptions, type Stores } from './experiment.js';
import { thisMachine } from './machine.js';
import { planRounds, type ScheduleOptions } from './schedule.js';
import { Shoppers } from './shoppers.js';

export interface EvaluationOptions extends ScheduleOptions, ExperimentOptions {
  /** The command that repeats the evaluation. */
  readonly again: string;
  /** Seconds of unmeasured load on each store. */
  readonly warmUpSeconds: number;
  /** The toy list to sell. Default: the store's own. */
  readonly toys?: string | undefined;
  /** Records the store whose replicas are killed. */
  readonly recorder?: Recorder | undefined;
  /** Called before each step with its description and the overall progress, 0 to 1. */
  readonly onStep: (step: { readonly what: string; readonly done: number }) => void;
}

/** Sold-out toys are restocked immediately, so that a lack of stock does not distort the latencies. */
const endlessStock = { RESTOCK: 'on', RESTOCK_INTERVAL_MS: '200', RESTOCK_LEVEL: '1000000' };
const warmUpProbs = [1, 0.2, 0.6];

/**
 * Runs the workload in turns against three deployments of the toy store: one with a cache, one without, and one whose
 * replicas are killed. All processes have ended when this returns.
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
  const { toys, rounds } = options;
  const stepCount = 2 + warmUpProbs.length + rounds;
  let begun = 0;
  const begin: BeginStep = (what) => options.onStep({ what, done: begun++ / stepCount });
  const started = new Map<string, LocalStore>();
  const start = async (name: string, subfolder: string, settings: Record<string, string> = {}): Promise<LocalStore> => {
    const env = { ...endlessStock, ...(toys !== undefined && { TOYS_CSV: toys }), ...settings };
    const store = await startStore({ port: 'free', dataDir: join(folder, subfolder), env });
    started.set(name, store);
    return store;
  };
  const shoppers = new Shoppers();
  try {
    begin('starting three stores: with a cache, without one, and for the kills');
    // Start the stores sequentially, so that they do not pick the same free ports.
    const stores: Stores = {
      withCache: await start('with a cache', 'with-cache'),
      withoutCache: await start('without a cache', 'without-cache', { CACHE_CAPACITY: '0' }),
      withKills: await start('with kills', 'with-kills'),
    };
    await warmUp(stores, shoppers, options, begin);
    const endRecording = options.recorder && recordLiveStore(stores.withKills, options.recorder);
    const experiment = new Experiment(stores, shoppers, options);
    await runRounds(experiment, options, begin).finally(endRecording);
    begin('verifying the stores');
    const verified = [...started].map(async ([name, store]) => ({ name, verify: await store.verify() }));
    return { ...experiment.results(), stores: await Promise.all(verified) };
  } finally {
    await Promise.all([shoppers.close(), ...[...started.values()].map((store) => store.stop())]);
  }
}

type BeginStep = (what: string) => void;

async function warmUp(stores: Stores, shoppers: Shoppers, options: EvaluationOptions, begin: BeginStep): Promise<void> {
  const { clients, seed, stop } = options;
  const seconds = options.warmUpSeconds / warmUpProbs.length;
  for (const [at, prob] of warmUpProbs.entries()) {
    if (stop.aborted) return;
    begin(`warm-up ${at + 1} of ${warmUpProbs.length}`);
    for (const { url } of Object.values(stores)) await shoppers.run({ url, clients, prob, seconds, seed }, stop);
  }
}

async function runRounds(experiment: Experiment, options: EvaluationOptions, begin: BeginStep): Promise<void> {
  for (const [round, steps] of planRounds(options).entries()) {
    if (options.stop.aborted) return;
    begin(`round ${round + 1} of ${options.rounds}`);
    for (const step of steps) await experiment.run(step, (options.seed + round) % 2 ** 32);
  }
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

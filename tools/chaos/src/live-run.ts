import { setMaxListeners } from 'node:events';
import type { VerifyReport } from '@toystore/lab';
import { recordLiveStore } from './record-live-store.js';
import type { Recorder } from '@toystore/simulate/recording/recorder';
import { Prng } from '@toystore/simulate/world/prng';
import { type ChaosStore, type ChaosStoreOptions, leaseTimes, withChaosStore } from './chaos-store.js';
import { type EngineName, startEngineServer } from './faults/engine-server.js';
import { generateFaults, type FaultMix, withoutPauses } from './faults/fault-plan.js';
import { injectFaults } from './faults/nemesis.js';
import { describeOutage, type Outage } from './faults/outage.js';
import { ShoppingJournal } from './shopping/shopping-journal.js';
import { type CacheWaitVerdict, judgeCacheWaits } from './verdict/cache-waits.js';
import { fetchOrders } from './verdict/fetch-orders.js';
import { judgeOrders } from './verdict/judge-orders.js';
import { judgeSaleDelay, type SaleDelay } from './verdict/sale-delay.js';
import { watchingCacheWaits } from './verdict/watch-cache-waits.js';

export interface LiveOptions extends ChaosStoreOptions {
  readonly seed: number;
  /**
   * The backend of the store's log. Default `raft`. For PostgreSQL or etcd, the run starts and stops a server, which
   * faults can target under the name `server`.
   */
  readonly engine?: EngineName;
  /** How much longer than a lease an order may take while a cache is unreachable, ms. Default 1000. */
  readonly saleSlackMs?: number;
  /** Stops the shoppers early. The checks still run. */
  readonly signal?: AbortSignal;
  readonly recorder?: Recorder | undefined;
}

export interface Shopping extends Pick<ChaosStore, 'frontends' | 'bound'> {
  readonly journal: ShoppingJournal;
  readonly stop: AbortSignal;
}

/** The workload and the checks that are specific to one kind of chaos test on real processes. */
export interface LiveCampaign {
  readonly faults: FaultMix;
  /** Starts the shoppers. Each promise settles after `stop` fires. */
  shoppers(shopping: Shopping, random: Prng): readonly Promise<unknown>[];
  /** Whether the chaos test has run long enough. It is polled a few times per second. */
  isDone(seconds: number, journal: ShoppingJournal): boolean;
  violations?(): readonly string[];
}

export interface LiveVerdict {
  readonly ok: boolean;
  readonly seed: number;
  readonly saleDelay: SaleDelay;
  readonly cacheWaits: CacheWaitVerdict;
  readonly faults: readonly Outage[];
  /** A description of each fault, with the second at which it began. */
  readonly history: readonly string[];
  readonly verify: VerifyReport;
  readonly violations: readonly string[];
}

const pollEveryMs = 250;
/** How long replicas may take to catch up on a busy machine. */
const catchUpTimeoutMs = 600_000;

/**
 * Starts a store, runs shoppers under faults, heals the store and checks it. All processes have ended when this
 * returns.
 */
export async function runLive(
  campaign: LiveCampaign,
  options: LiveOptions,
): Promise<{ readonly verdict: LiveVerdict; readonly journal: ShoppingJournal; readonly seconds: number }> {
  const { seed, signal, recorder, engine = 'raft' } = options;
  const server = await startEngineServer(engine);
  const env = { ...options.env, ...(server && { ENGINE: server.url }) };
  return withChaosStore({ ...options, env }, async ({ store, frontends, bound }) => {
    const endRecording = recorder && recordLiveStore(store, recorder);
    const startMs = performance.now();
    const secondsSoFar = (): number => (performance.now() - startMs) / 1000;
    const random = Prng.fromState(seed);
    const skipsPauses = !store.canPause && campaign.faults.pauseShare > 0;
    if (skipsPauses) console.error('Windows cannot pause a process, so this run omits the pauses.');
    const plan = generateFaults(random.split(), skipsPauses ? withoutPauses(campaign.faults) : campaign.faults);
    const journal = new ShoppingJournal((wrong) => recorder?.broken('Fresh Reads', wrong));
    const stop = new AbortController();
    setMaxListeners(0, stop.signal);
    const shopping = Promise.all(campaign.shoppers({ frontends, bound, journal, stop: stop.signal }, random));
    // A failing shopper ends the run. Its error is thrown below.
    shopping.catch(() => stop.abort());
    const polling = setInterval(() => {
      if (signal?.aborted === true || campaign.isDone(secondsSoFar(), journal)) stop.abort();
    }, pollEveryMs);
    stop.signal.addEventListener('abort', () => clearInterval(polling));
    const { result: faults, readings } = await watchingCacheWaits(store, async () => {
      const outages = await injectFaults(store, plan, { stop: stop.signal, server }).finally(() => stop.abort());
      await shopping;
      return outages;
    }).finally(endRecording);
    const seconds = Math.round(secondsSoFar());

    const { verify, wrong } = await checkOrders(store, journal);
    const saleDelay = judgeSaleDelay(journal.sales, faults, { ...leaseTimes, slackMs: options.saleSlackMs });
    const cacheWaits = judgeCacheWaits(readings, leaseTimes);
    const own = campaign.violations?.() ?? [];
    const violations = [own, wrong, journal.staleReads, cacheWaits.violations, saleDelay.violations].flat();
    for (const text of wrong) recorder?.broken('Adds Up', `Found when the store was idle: ${text}`);
    for (const text of [...cacheWaits.violations, ...saleDelay.violations]) recorder?.broken('Bounded Wait', text);
    const history = faults.map((fault) => describeOutage(fault, startMs));
    const ok = violations.length === 0 && verify.ok;
    return { verdict: { ok, seed, saleDelay, cacheWaits, faults, history, verify, violations }, journal, seconds };
  }).finally(() => server?.dispose());
}

async function checkOrders(
  store: ChaosStore['store'],
  { records }: ShoppingJournal,
): Promise<{ readonly verify: VerifyReport; readonly wrong: readonly string[] }> {
  const acknowledged = records.flatMap((record) =>
    record.kind === 'acknowledged' ? [{ ...record, source: 'a shopper' }] : [],
  );
  const verify = await store.verify({ acknowledged, restWaitMs: catchUpTimeoutMs });
  // The replicas have already been checked. If the store does not respond now, report that as one more violation
  // instead of throwing.
  const readBack = await fetchOrders(store.url, { records, count: verify.orders }).then(
    (stored) => judgeOrders(records, stored),
    (error: unknown) => [`The orders cannot be read back: ${String(error)}`],
  );
  const broken = verify.violations.map(({ invariant, subject, detail }) => `${invariant}, ${subject}: ${detail}`);
  return { verify, wrong: [...broken, ...readBack] };
}

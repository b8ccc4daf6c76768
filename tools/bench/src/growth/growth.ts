import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type LocalStore, startStore } from '@toystore/lab';
import { lagMax } from '../failover/failover.js';
import { residentMegabytesOf } from '../harness/cpu-time.js';
import { quantile, round } from '../harness/figures.js';
import type { Measurement } from '../harness/measurement.js';
import { reportStep, steps } from '../harness/progress.js';
import { withFolder } from '../harness/scratch-folder.js';
import { pidOf } from '../store/bench-store.js';
import { type OrderSample, whileOrdering } from '../store/order-load.js';
import { writeGrownStore } from './grown-store.js';

const days = 10;
const shoppers = 64;
const processMbMax = 300;
/** Without a heap limit, Node.js collects garbage late, which hides how much memory a process needs. */
const memoryCap = '--max-old-space-size=128 --max-semi-space-size=8';
const replicas = ['order-1', 'order-2', 'order-3'];

interface Figures {
  readonly ordersPerSecond: number;
  readonly p50: number;
  readonly p99: number;
  readonly replicaMb: number;
  readonly catalogMb: number;
  readonly restartMs: number;
  readonly catchUpMs: number;
}

/** Compares load, restart and replica catch-up on an empty store and on one with ten million orders. */
export async function benchGrowth({ orders = 10_000_000, seconds = 60 } = {}): Promise<Measurement> {
  const rows: Figures[] = [];
  await withFolder('toystore-growth-', async (folder) => {
    for (const count of steps('store size', [shoppers, orders])) {
      const file = join(folder, `${count}.toystore`);
      await writeGrownStore(file, { orders: count, days });
      rows.push(await measure(join(folder, `${count}`), file, seconds));
      await rm(file);
    }
  });
  const [few, many] = rows as [Figures, Figures];
  const largestMb = Math.max(many.replicaMb, many.catalogMb);
  return {
    title: 'A store that has grown',
    conditions: `orders of ${days} days; ${shoppers} shoppers for ${seconds} s, snapshots included, with NODE_OPTIONS='${memoryCap}'; then a replica misses the orders of 5 s`,
    columns: ['orders before', 'orders/s', 'p50 ms', 'p99 ms', 'replica MB', 'catalog MB', 'restart ms', 'catch-up ms'],
    rows: [shoppers, orders].map((count, place) => [
      count.toLocaleString('en-US'),
      ...Object.values(rows[place] as Figures).map((figure) => round(figure)),
    ]),
    goals: [
      {
        goal: `at most ${processMbMax} MB per process`,
        measured: `${round(largestMb)} MB`,
        met: largestMb <= processMbMax,
      },
      {
        goal: 'p99 within twice that of an empty store',
        measured: `${round(many.p99 / few.p99)} times`,
        met: many.p99 <= 2 * few.p99,
      },
      {
        goal: 'catch-up takes at most a second longer than in an empty store',
        measured: `${round(many.catchUpMs - few.catchUpMs)} ms more`,
        met: many.catchUpMs <= few.catchUpMs + 1000,
      },
    ],
  };
}

async function measure(dataDir: string, importFrom: string, seconds: number): Promise<Figures> {
  reportStep('import, phase', 0, 4);
  const imported = await startStore({ port: 'free', dataDir, importFrom, readyLimitMs: 600_000 });
  reportStep('warm-up, phase', 1, 4);
  // An import writes the whole state as one snapshot. Place orders, so that the replicas replace it with their usual
  // kind, which is split into separately stored parts.
  await load(imported, seconds);
  await imported.stop();

  const startedAt = performance.now();
  await using store = await startStore({ port: 'free', dataDir, env: { NODE_OPTIONS: memoryCap } });
  const restartMs = performance.now() - startedAt;
  reportStep('load, phase', 2, 4);
  const samples = await load(store, seconds);
  const took = samples.map(({ startedAtMs, acknowledgedAtMs }) => acknowledgedAtMs - startedAtMs);
  reportStep('catch-up, phase', 3, 4);
  const catchUpMs = await measureCatchUp(store);
  const memory = await Promise.all(
    [...replicas, 'catalog'].map(async (name) => residentMegabytesOf(await pidOf(store, name))),
  );
  return {
    ordersPerSecond: samples.length / seconds,
    p50: quantile(took, 0.5),
    p99: quantile(took, 0.99),
    replicaMb: Math.max(...memory.slice(0, -1)),
    catalogMb: memory.at(-1) ?? 0,
    restartMs,
    catchUpMs,
  };
}

function load(store: LocalStore, seconds: number): Promise<readonly OrderSample[]> {
  return whileOrdering(store.url, shoppers, (samples) => sleep(seconds * 1000, samples));
}

/** Kills a follower for a few seconds of load, and measures how long it takes to catch up. */
async function measureCatchUp(store: LocalStore): Promise<number> {
  const { leader } = await store.status();
  const follower = replicas.find((name) => name !== leader) as string;
  await store.kill(follower, 'SIGKILL');
  await load(store, 5);
  const startedAt = performance.now();
  store.start(follower);
  for (;;) {
    const { services } = await store.status();
    const [behind, ahead] = [follower, leader].map((name) => services.find((service) => service.name === name));
    if ((behind?.appliedIndex ?? 0) >= (ahead?.commitIndex ?? Infinity) - lagMax) return performance.now() - startedAt;
    await sleep(50);
  }
}

import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalStore } from '@toystore/lab';
import { withStore } from './bench-store.js';
import { lightOrderLoad } from './light-order-load.js';
import type { Measurement } from './measurement.js';
import { whileOrdering } from './order-load.js';
import { reportStep } from './progress.js';
import { restartReport } from './restart-report.js';
import { loadingCpuSeconds, measureStarts } from './store-starts.js';

const shoppers = 4;
const manyOrders = 130_000;
const waitLimitMs = 60_000;

/** Measures how long a store takes to start, and to recover after all its order replicas were killed. */
export async function benchRestart({ rounds = 3 } = {}): Promise<Measurement> {
  const loading = await loadingCpuSeconds(rounds);
  const starts = await measureStarts(rounds);
  return withStore(async (store) => {
    const outages: number[] = [];
    const outagesWithManyOrders: number[] = [];
    const fill = async (): Promise<number> =>
      (await lightOrderLoad({ url: store.url, connections: 128, seconds: 2 })).length;
    for (let round = 0; round < rounds; round++) {
      reportStep('restart', round, rounds);
      outages.push(await outageSeconds(store));
    }
    for (let placed = 0; placed < manyOrders;) {
      reportStep('placing order', placed, manyOrders);
      placed += await fill();
    }
    for (let round = 0; round < rounds; round++) {
      reportStep('restart with many orders', round, rounds);
      // Place more orders first, so that the number of entries since the last snapshot differs at each kill.
      if (round > 0) await fill();
      outagesWithManyOrders.push(await outageSeconds(store));
    }
    const violations = (await store.verify()).violations.map(({ detail }) => detail);
    return restartReport({ ...starts, loading, outages, outagesWithManyOrders, manyOrders, shoppers, violations });
  });
}

/** Measures the time from `kill -9` of all replicas until an order first sent after the kill is acknowledged. */
export function outageSeconds(store: LocalStore): Promise<number> {
  const replicas = store.services.filter(({ spec }) => spec.kind === 'order');
  return whileOrdering(store.url, shoppers, async (samples) => {
    await sleep(1_500);
    const killedAtMs = performance.now();
    await Promise.all(replicas.map(({ name }) => store.kill(name)));
    const deadAtMs = performance.now();
    store.startDead();
    for (; performance.now() < deadAtMs + waitLimitMs; await sleep(50)) {
      const next = samples.find(({ startedAtMs }) => startedAtMs > deadAtMs);
      if (next === undefined) continue;
      await store.waitUntilReady({ limitMs: waitLimitMs });
      return (next.acknowledgedAtMs - killedAtMs) / 1000;
    }
    throw new Error(`No order was acknowledged within ${waitLimitMs / 1000} s of the restart of all replicas.`);
  });
}

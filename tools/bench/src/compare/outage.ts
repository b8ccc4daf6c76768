import { setTimeout as sleep } from 'node:timers/promises';
import { polling } from '@toystore/harness';
import type { LocalStore } from '@toystore/lab';
import { whileOrdering } from '../store/order-load.js';

const shoppers = 4;
const waitLimitMs = 60_000;
const until = polling({ limitMs: waitLimitMs, everyMs: 50 });

/** Measures the time from `kill -9` of all replicas until an order first sent after the kill is acknowledged. */
export function outageSeconds(store: LocalStore): Promise<number> {
  const replicas = store.services.filter(({ spec }) => spec.kind === 'order');
  return whileOrdering(store.url, shoppers, async (samples) => {
    await sleep(1_500);
    const killedAtMs = performance.now();
    await Promise.all(replicas.map(({ name }) => store.kill(name)));
    const deadAtMs = performance.now();
    store.startDead();
    const next = await until('an order is acknowledged after the restart of all replicas', () =>
      samples.find(({ startedAtMs }) => startedAtMs > deadAtMs),
    );
    await store.waitUntilReady({ limitMs: waitLimitMs });
    return (next.acknowledgedAtMs - killedAtMs) / 1000;
  });
}

import { setTimeout as sleep } from 'node:timers/promises';
import { polling } from '@toystore/harness';
import type { LocalStore } from '@toystore/lab';
import { quantile } from '../harness/figures.js';
import type { Measurement } from '../harness/measurement.js';
import { reportStep } from '../harness/progress.js';
import { withStore } from '../store/bench-store.js';
import { type OrderSample, whileOrdering } from '../store/order-load.js';

/**
 * The default number of leader kills, which is enough for the p99 to differ from the maximum. Each kill takes 5 to 15
 * s, mostly to restart the replica.
 */
export const killsDefault = 200;
const killsMax = 10_000;
const limitMs = 60_000;
/** Time from `kill -9` of the leader to the next acknowledged order. */
const goalMs = { p50: 150, p99: 600 } as const;

/**
 * Measures the outage after `kill -9` of the leader: the longest gap between acknowledgements, from the kill until an
 * order that was sent after it is acknowledged. Responses of the dead leader that were still in flight delay the start
 * of the gap, but do not end it.
 *
 * It also reports the total time until that acknowledgement. A shopper sends that order only after its previous one has
 * completed, so this time spans two orders.
 */
export async function benchFailover({ kills = killsDefault, shoppers = 4 } = {}): Promise<Measurement> {
  if (!Number.isInteger(kills) || kills < 1 || kills > killsMax)
    throw new RangeError(`--kills must be a whole number from 1 to ${killsMax}, got ${kills}. Nothing was measured.`);
  return withStore(async (store) => {
    const outages: Outage[] = [];
    await whileOrdering(store.url, shoppers, async (samples) => {
      await sleep(2000);
      for (let kill = 0; kill < kills; kill++) {
        reportStep('kill', kill, kills);
        outages.push(await killLeaderOnce(store, samples));
      }
    });
    const report = await store.verify();
    const gaps = outages.map(({ silentMs }) => silentMs);
    const p50 = Math.round(quantile(gaps, 0.5));
    const p99 = Math.round(quantile(gaps, 0.99));
    return {
      title: 'Time without orders after kill -9 of the leader',
      conditions: `${kills} kills under the load of ${shoppers} shoppers, each replica restarted after its successor took over; ms`,
      columns: ['', 'kills', 'min', 'p50', 'p90', 'p99', 'max', 'orders', 'verify'],
      rows: [
        ['the goal', '', '', `≤ ${goalMs.p50}`, '', `≤ ${goalMs.p99}`, '', '', ''],
        ['without an acknowledgement', ...distribution(gaps), report.orders, report.ok ? 'ok' : 'BROKEN'],
        [
          'until the first order sent after the kill',
          ...distribution(outages.map(({ firstSentAfterMs }) => firstSentAfterMs)),
          '',
          '',
        ],
      ],
      goals: [
        { goal: `p50 at most ${goalMs.p50} ms`, measured: `${p50} ms`, met: p50 <= goalMs.p50 },
        { goal: `p99 at most ${goalMs.p99} ms`, measured: `${p99} ms`, met: p99 <= goalMs.p99 },
        {
          goal: 'every invariant holds afterwards',
          measured: report.ok ? 'ok' : report.violations.map(({ detail }) => detail).join('; '),
          met: report.ok,
        },
      ],
    };
  });
}

interface Outage {
  readonly silentMs: number;
  readonly firstSentAfterMs: number;
}

function distribution(values: readonly number[]): number[] {
  return [values.length, ...[0, 0.5, 0.9, 0.99, 1].map((share) => Math.round(quantile(values, share)))];
}

/**
 * Kills the leader, restarts it after the failover, and resolves when it has caught up. The caller keeps a load running
 * that appends to `samples`.
 */
export async function killLeaderOnce(store: LocalStore, samples: OrderSample[]): Promise<Outage> {
  const { leader: name } = await store.status();
  if (name === null) throw new Error('There is no leader to kill; the last failover has not ended.');
  const killedAtMs = performance.now();
  const offset = samples.length;
  await store.kill(name, 'SIGKILL');
  const first = await polling({ limitMs, everyMs: 1 })('an order is acknowledged after the kill', () =>
    samples.slice(offset).find(({ startedAtMs, tries }) => startedAtMs >= killedAtMs || tries > 1),
  );
  store.start(name);
  // Let the restarted replica catch up, or the next kill would leave two of the three replicas unavailable.
  await waitUntilCaughtUp(store, name);
  return {
    silentMs: longestGap(samples.slice(offset), { fromMs: killedAtMs, toMs: first.acknowledgedAtMs }),
    firstSentAfterMs: first.acknowledgedAtMs - killedAtMs,
  };
}

function longestGap(samples: readonly OrderSample[], { fromMs, toMs }: { fromMs: number; toMs: number }): number {
  const acknowledged = samples.map((sample) => sample.acknowledgedAtMs).filter((atMs) => atMs > fromMs && atMs <= toMs);
  const times = [fromMs, ...acknowledged.sort((left, right) => left - right)];
  return Math.max(...times.slice(1).map((atMs, offset) => atMs - (times[offset] as number)));
}

/** A replica counts as caught up if it lags by at most this many entries. */
export const lagMax = 64;

async function waitUntilCaughtUp(store: LocalStore, name: string): Promise<void> {
  await store.waitUntilReady({ limitMs, names: [name] });
  await polling({ limitMs, everyMs: 100 })(`${name} has caught up after its restart`, async () => {
    const { services } = await store.status();
    const replica = services.find((service) => service.name === name);
    const leader = services.find((service) => service.role === 'leader');
    // A replica that has not responded yet does not count as caught up, or the next kill could leave two of three down.
    if (typeof leader?.commitIndex !== 'number' || typeof replica?.appliedIndex !== 'number') return false;
    return leader.commitIndex - replica.appliedIndex <= lagMax;
  });
}

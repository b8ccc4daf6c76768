import { LabError, type TourResult, type TourStep } from '@toystore/contracts';
import { causeCacheMiss } from './cache-step.js';
import type { TouredStore } from './toured-store.js';
import {
  buyToy,
  letShoppersIn,
  measureOutage,
  repair,
  isolateLeader,
  toyOf,
  untilAllHaveCaughtUp,
  whyLeaderCannotBeIsolated,
} from './tour-actions.js';

export interface Step extends TourStep {
  /** Texts that replace the step's default ones if the replicated log is stored in PostgreSQL or etcd. */
  readonly onServer?: Partial<Omit<TourStep, 'id'>>;
  /** Resolves with `ok: false` only if the store has violated a guarantee. Rejects if the step cannot finish. */
  readonly run: (store: TouredStore) => Promise<TourResult>;
}

export function tourOf({ isOnServer }: Pick<TouredStore, 'isOnServer'>): readonly Step[] {
  return tourSteps.map((step) => (isOnServer ? { ...step, ...step.onServer } : step));
}

/** The steps of the tour, in order. Each assumes a store without faults. */
const steps: readonly Step[] = [
  {
    id: 'buy',
    title: 'Buy a toy',
    look: 'The logs of all three replicas grow by the same entries.',
    why: 'An order is acknowledged when a majority of the replicas has it on disk. No single replica holds the only copy.',
    onServer: {
      look: 'All three replicas apply the same entries.',
      why: 'An order is acknowledged when the log server has it on disk. The replicas hold only copies, so any of them can be lost.',
    },
    run: async (store) => {
      const toy = await toyOf(store);
      const { orderNumber } = await buyToy(store, toy);
      return { ok: true, found: `You placed order ${orderNumber}: one ${toy}.` };
    },
  },
  {
    id: 'kill',
    title: 'Kill the leader while shoppers buy',
    look: 'The chart shows a gap in which no order is acknowledged, until another replica becomes the leader.',
    why: 'Every acknowledged order is stored on a majority, and only a replica that has all of them can win the election. Shoppers retry with the same idempotency key, so nothing is ordered twice.',
    onServer: {
      why: 'Every acknowledged order is on the log server, where the next leader reads it. Shoppers retry with the same idempotency key, so nothing is ordered twice.',
    },
    run: async (store) => {
      await letShoppersIn(store);
      const { name } = await store.kill('leader');
      return measureOutage(store, `${name} was killed`);
    },
  },
  {
    id: 'return',
    title: 'Restart the killed replica',
    look: 'The restarted replica is behind. It catches up while the others continue to take orders.',
    why: 'The leader sends the missing entries. The replica may vote again, but it cannot become the leader while it lacks a committed entry.',
    onServer: {
      why: 'The replica reads the missing entries from the log server. It can lead again only when it has all of them.',
    },
    run: async (store) => {
      // The repair that precedes every step has restarted the replica.
      const entries = await untilAllHaveCaughtUp(store);
      return { ok: true, found: `Every replica is running and has applied all ${entries} entries.` };
    },
  },
  {
    id: 'cut',
    title: 'Partition the leader instead',
    look: 'The old leader keeps running and briefly still reports itself as the leader. The other replicas elect a new one.',
    why: 'Without a majority the old leader cannot commit, so two leaders never both acknowledge orders. It becomes a follower when it learns of the new term.',
    onServer: {
      title: 'Pause the leader instead',
      look: 'The leader does not know that it is paused. The other replicas wait until its lease expires, and then one of them takes over.',
      why: 'The log server accepts entries from one leader at a time. When the old leader resumes, its next entry is rejected and it becomes a follower.',
    },
    run: async (store) => {
      const blocker = whyLeaderCannotBeIsolated(store);
      if (blocker !== undefined) return { ok: true, found: `This step was skipped. ${blocker}` };
      await letShoppersIn(store);
      const result = await measureOutage(store, await isolateLeader(store));
      await store.mend();
      return result;
    },
  },
  {
    id: 'cache',
    title: 'Cause a cache miss',
    look: 'A toy is removed from the cache as soon as one unit is sold.',
    why: 'The catalog invalidates the toy in every cache before the sale is acknowledged, so no shopper sees stale stock.',
    run: causeCacheMiss,
  },
  {
    id: 'verify',
    title: 'Verify everything',
    look: 'The lab looks up every order of the shoppers on every replica and checks the stock.',
    why: 'This checks the guarantees: no acknowledged order is lost or duplicated, and the stock matches the orders.',
    run: async (store) => {
      const { ok, remarks, checked, lost, doubled } = await store.traffic.checkAgain();
      if (!ok) return { ok, found: remarks.join(' ') };
      if (remarks.length > 0) throw new LabError('not-ready', remarks.join(' '), { definite: false });
      const replicas = (await store.status()).services.filter(({ kind }) => kind === 'order');
      const orders = Math.max(...replicas.map(({ orders }) => orders ?? 0));
      const shoppers =
        checked === 0 ? '' : ` Of the shoppers' ${checked} orders, ${lost} are lost and ${doubled} duplicated.`;
      return {
        ok,
        found: `${orders} orders are the same on ${replicas.length} replicas, and the stock is right.${shoppers}`,
      };
    },
  },
];

/** Every step repairs the store first, so the steps can run in any order and after any fault. */
const tourSteps: readonly Step[] = steps.map((step) => ({
  ...step,
  run: async (store) => {
    await repair(store);
    return step.run(store);
  },
}));

/** @throws LabError `invalid-command` if there is no such step */
export function tourStep(id: string): Step {
  const step = tourSteps.find((each) => each.id === id);
  if (step !== undefined) return step;
  throw new LabError(
    'invalid-command',
    `The tour has no step '${id}'. Steps: ${tourSteps.map(({ id }) => id).join(', ')}`,
  );
}

import type { HostKind } from '../store/group-host.js';
import type { OrderGroupPlan } from '../store/group-tuning.js';
import type { PlannedOrder } from '../store/shoppers.js';
import { replicaNames, spareName } from '../store/process-names.js';
import { Prng } from '../../world/prng.js';
import { generateKinds, generateOrderFaults } from './generate-order-faults.js';
import { generateRefusals, firstSeedWithRefusals } from './generate-refusals.js';
import { firstSeedWithSlowness, withSlowness } from './generate-slowness.js';
import { generateStandbys, generateTransfers, firstSeedWithStandbys } from './generate-stand-bys.js';
import { type KeyPlan, keysOfADay, type OrderPlan, type ReleasePlan } from './order-plan.js';

/** How long a higher-priority follower must be stable before it may take over, in the runs that allow this. */
export const takeoverStableMs = 300;

const products = ['tux', 'fox'] as const;

/**
 * Generates the plan of one simulated run. Stock, shoppers, faults and so on each use their own random number
 * generator, so that changing how one is generated does not affect the others.
 */
export function generateOrderPlan(seed: number, host: HostKind = 'bare'): OrderPlan {
  const source = new Prng(seed * 7 + 3);
  const [ofStock, ofShoppers, ofMix, ofFaults] = [source.fork(), source.fork(), source.fork(), source.fork()];
  const [group, keys] = [generateGroup(source.fork()), generateKeys(source.fork())];
  const ofRefusals = source.fork();
  const releases = generateReleases(source.fork());
  const ofStandbys = source.fork();
  const hasStandbys = seed >= firstSeedWithStandbys;
  const spares = group.sparePriority === undefined ? [] : [spareName];
  const faultsMs = ofMix.integer(600, 2_500);
  const plan: OrderPlan = {
    seed,
    host,
    stock: { tux: ofStock.integer(3, 30), fox: ofStock.integer(0, 6) },
    group,
    keys,
    ...(releases && { releases }),
    ...(hasStandbys && { standBys: generateStandbys(ofStandbys) }),
    shoppers: withNotes(generateShoppers(ofShoppers), source.fork()),
    faultsMs,
    faults: [
      ...generateOrderFaults(ofFaults, {
        kinds: generateKinds(ofMix),
        everyMs: ofMix.pick([60, 200, 500]),
        faultsMs,
        spares,
      }),
      ...(seed >= firstSeedWithRefusals && !hasStandbys ? generateRefusals(ofRefusals, faultsMs) : []),
      ...(hasStandbys ? generateTransfers(ofStandbys, faultsMs) : []),
    ].sort((left, right) => left.atMs - right.atMs),
  };
  return seed >= firstSeedWithSlowness ? withSlowness(plan, source.fork()) : plan;
}

export function generatePlannedOrders(random: Prng, count: number): readonly Omit<PlannedOrder, 'key'>[] {
  return Array.from({ length: count }, () => ({
    name: random.chance(0.05) ? 'ant' : random.pick(products),
    quantity: random.integer(1, 3),
  }));
}

/** A third of the simulated runs begin during a rolling upgrade. Killed processes restart on the current release. */
function generateReleases(random: Prng): ReleasePlan | undefined {
  if (!random.chance(0.35)) return undefined;
  const share = random.pick([0.4, 0.9]);
  const earlier = ['catalog', ...replicaNames].filter(() => random.chance(share));
  return { earlier, upgradedByRestart: random.chance(0.8) };
}

function generateShoppers(random: Prng): OrderPlan['shoppers'] {
  const ordersEach = random.integer(2, 5);
  return {
    impatience: random.pick([0, 0, 0.1]),
    pauseMsMax: 250,
    wishes: Array.from({ length: random.integer(2, 4) }, () => generatePlannedOrders(random, ordersEach)),
  };
}

/** In half of the simulated runs, adds a `note` to some orders. An earlier release does not know that field. */
function withNotes(shoppers: OrderPlan['shoppers'], random: Prng): OrderPlan['shoppers'] {
  const share = random.pick([0, 0.3]);
  const wishes = shoppers.wishes.map((ofOne) =>
    ofOne.map((wish) => (random.chance(share) ? { ...wish, note: `note ${random.integer(1, 99)}` } : wish)),
  );
  return { ...shoppers, wishes };
}

/** Sets each timeout and limit to either a small or a normal value, so that some simulated runs hit it. */
function generateGroup(random: Prng): OrderGroupPlan {
  const heartbeatMs = random.chance(0.5) ? 100 : random.integer(40, 100);
  const electionMs = heartbeatMs * random.pick([4, 5]);
  return {
    priorities: random.pick([
      [1, 2, 3],
      [1, 2, 3],
      [3, 2, 1],
      [2, 3, 1],
      [1, 1, 2],
    ]),
    ...(random.chance(0.6) && { sparePriority: random.integer(1, 5) }),
    tuning: {
      heartbeatMs,
      electionTimeoutMs: [electionMs, 2 * electionMs],
      limits: {
        snapshotEveryEntries: random.integer(6, 24),
        // With a short deadline, a proposal is retried while its first attempt is still in flight.
        deadlineMs: random.pick([150, 150, 400]),
        handoverGraceMs: random.integer(50, 500),
        transferTimeoutMs: random.integer(500, 2_000),
        slowFsyncMs: random.pick([0, 20, 20, 500]),
        proposalsMax: random.pick([16_384, 16_384, 4]),
      },
      raft: {
        maxBatchEntries: random.chance(0.5) ? random.integer(1, 8) : 64,
        maxInflightBatches: random.integer(1, 4),
        maxUncommittedBytes: random.chance(0.2) ? 1_024 : 1_048_576,
        trailingEntries: random.chance(0.5) ? 0 : random.integer(1, 20),
        snapshotChunkBytes: random.chance(0.5) ? random.integer(100, 1_000) : 65_536,
        retransmitAfterMs: 2 * heartbeatMs + random.integer(0, heartbeatMs),
        campaignRetryMs: random.integer(1, Math.ceil(heartbeatMs / 2)),
        commitNoticeDelayMs: random.integer(0, 25),
        // The production value is ten seconds, which is longer than any simulated schedule.
        priorityTakeoverStableMs: random.chance(0.5) ? takeoverStableMs : 0,
        storageStallMs: random.pick([0, 100, 2_000]),
      },
    },
  };
}

/**
 * Some runs retain idempotency keys for only 20 seconds, so that they expire. Simulating the normal retention of a day
 * would take minutes.
 */
function generateKeys(random: Prng): KeyPlan {
  if (!random.chance(0.06)) return keysOfADay;
  const visit = (afterMs: number): KeyPlan['visits'][number] => ({
    afterMs,
    wishes: generatePlannedOrders(random, random.integer(1, 4)),
  });
  // Two shoppers arrive late: one while all idempotency keys must still be retained, and one after the retention.
  return { retentionMs: 20_000, clientLifeMs: 18_500, visits: [visit(random.integer(11_000, 14_000)), visit(12_000)] };
}

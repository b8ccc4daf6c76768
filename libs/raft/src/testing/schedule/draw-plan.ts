import { Prng } from '../../prng.js';
import { generateFaults, recipes, type Recipe } from './generate-faults.js';
import { calmNetwork, type NetworkConditions } from '../simulated-network.js';
import type { GroupPlan, SchedulePlan } from './plan.js';

/** The time limits for the simulation plan that `drawPlan` generates. */
export interface DrawLimits {
  /** The duration of the fault phase, in virtual ms. By default, it is chosen at random between 1500 and 6000. */
  readonly faultsMs?: number;
  /** The time within which the group must recover after the faults end, in virtual ms. The default is 20000. */
  readonly recoveryMs?: number;
}

/**
 * Generates the plan of one simulated run from a seed, for {@link runPlan}. The seed determines the group, the behavior
 * of the clients, the kinds of faults and their frequency. Each of these parts uses its own random number generator, so
 * that a change in how one part is generated does not affect the others.
 */
export function drawPlan(seed: number, limits: DrawLimits = {}): SchedulePlan {
  const source = new Prng(seed);
  const [ofGroup, ofClients, ofMix, ofFaults] = [source.fork(), source.fork(), source.fork(), source.fork()];
  const group = generateHandOvers(source.fork(), withBatchSizesForLatency(generateGroup(ofGroup)));
  const faultsMs = limits.faultsMs ?? ofMix.integer(1500, 6000);
  return {
    seed,
    group,
    clients: generateClients(ofClients),
    faultsMs,
    recoveryMs: limits.recoveryMs ?? 20_000,
    faults: generateFaults(ofFaults, {
      replicas: group.priorities.map((_priority, offset) => `r${offset + 1}`),
      spares: Array.from(
        { length: group.spares ?? 0 },
        (_unused, offset) => `r${group.priorities.length + offset + 1}`,
      ),
      durationMs: faultsMs,
      heartbeatMs: group.raft.heartbeatIntervalMs ?? 100,
      ...generateMix(ofMix, group),
    }),
  };
}

/**
 * The fault patterns under which leader leases remain valid. The list excludes leadership transfers, false reports that
 * the leader is gone, restarts of voters and clock faults.
 */
const harmlessToLeases: readonly Recipe[] = [
  'pause',
  'pauseLeader',
  'cut',
  'cutOneWay',
  'isolate',
  'isolateLeader',
  'deafLeader',
  'muteLeader',
  'split',
  'ring',
  'flap',
  'heal',
  'badNetwork',
  'badLink',
  'slowDisk',
];

/** The fault patterns that cause overlapping elections. */
const electionRecipes: readonly Recipe[] = [
  'electionStorm',
  'killLeader',
  'quickRestart',
  'isolateLeader',
  'transfer',
  'stepDown',
  'nominate',
  'slowDisk',
  'badNetwork',
];

/**
 * Chooses the fault patterns and their frequency. A quarter of the schedules have a fault every few milliseconds, so
 * that many faults occur during an election.
 */
function generateMix(
  prng: Prng,
  group: GroupPlan,
): { readonly recipes: readonly Recipe[]; readonly meanPauseMs: number } {
  const meanPauseMs = prng.chance(0.25) ? prng.between(5, 60) : prng.between(60, 500);
  if (prng.chance(0.2)) {
    return { recipes: ['electionStorm', ...electionRecipes.filter(() => prng.chance(0.5))], meanPauseMs };
  }
  const candidates = group.raft.priorityTakeoverStableMs === 0 && prng.chance(0.5) ? harmlessToLeases : recipes;
  const share = prng.chance(0.3) ? 0.25 : 0.6;
  return { recipes: candidates.filter(() => prng.chance(share)), meanPauseMs };
}

function generateGroup(prng: Prng): GroupPlan {
  const size = prng.chance(0.65) ? 3 : ([1, 2, 4, 5, 5][prng.integer(0, 4)] ?? 3);
  const distinct = prng.chance(0.6);
  // Short timeouts produce many elections in one run.
  const heartbeatIntervalMs = prng.chance(0.3) ? 100 : prng.integer(15, 60);
  const isQuiet = prng.chance(0.3);
  return {
    priorities: Array.from({ length: size }, (_unused, offset) => (distinct ? size - offset : prng.integer(0, 2))),
    noticesGoneProcesses: prng.chance(0.7),
    network: generateNetwork(prng, heartbeatIntervalMs),
    snapshotEvery: prng.chance(0.5) ? prng.integer(3, 60) : 0,
    raft: {
      heartbeatIntervalMs,
      electionTimeoutMinMs: heartbeatIntervalMs * 5,
      electionTimeoutMaxMs: heartbeatIntervalMs * 10,
      retransmitAfterMs: heartbeatIntervalMs * 2 + prng.integer(0, heartbeatIntervalMs),
      campaignRetryMs: prng.integer(1, Math.ceil(heartbeatIntervalMs / 2)),
      maxBatchEntries: prng.chance(0.5) ? prng.integer(1, 8) : 64,
      maxInflightBatches: prng.integer(1, 4),
      maxUncommittedBytes: prng.chance(0.2) ? 1024 : 1024 * 1024,
      trailingEntries: prng.chance(0.5) ? 0 : prng.integer(1, 40),
      snapshotChunkBytes: prng.chance(0.5) ? prng.integer(20, 200) : 65_536,
      priorityTakeoverStableMs: isQuiet ? 0 : prng.integer(300, 3000),
      storageStallMs: isQuiet ? 0 : prng.integer(200, 2000),
      commitNoticeDelayMs: prng.integer(0, 5),
    },
    spares: prng.chance(0.4) ? prng.integer(1, 2) : 0,
  };
}

/**
 * In half of the groups with automatic leadership transfers, lets the code that hosts the Raft core start the transfers
 * (`driverHandsOver`), as `@quorumkit/leader` does.
 */
function generateHandOvers(prng: Prng, group: GroupPlan): GroupPlan {
  if (group.raft.priorityTakeoverStableMs === 0 || prng.chance(0.5)) return group;
  return { ...group, raft: { ...group.raft, driverHandsOver: true, slowFsyncMs: prng.integer(20, 500) } };
}

/**
 * Raises the batch and chunk sizes if the one-way delay is at least a heartbeat interval. At one entry or 20 bytes per
 * request, replicating a few seconds of load would take minutes.
 */
function withBatchSizesForLatency(group: GroupPlan): GroupPlan {
  const { network, raft } = group;
  if (network.delayMinMs < (raft.heartbeatIntervalMs ?? 100)) return group;
  const maxBatchEntries = Math.max(raft.maxBatchEntries ?? 0, 16);
  const snapshotChunkBytes = Math.max(raft.snapshotChunkBytes ?? 0, 4096);
  return { ...group, raft: { ...raft, maxBatchEntries, snapshotChunkBytes } };
}

/**
 * Chooses the network's normal conditions. Half of the groups have the latency of a single site. In the others, several
 * requests are in flight concurrently and can be reordered. In some of those, the round-trip time is close to the
 * retransmission timeout.
 */
function generateNetwork(prng: Prng, heartbeatIntervalMs: number): NetworkConditions {
  if (prng.chance(0.5)) return calmNetwork;
  if (prng.chance(0.2)) {
    const delayMinMs = prng.integer(heartbeatIntervalMs, Math.ceil(heartbeatIntervalMs * 1.5));
    return { ...calmNetwork, delayMinMs, delayMaxMs: delayMinMs + prng.integer(0, 5) };
  }
  return { ...calmNetwork, delayMaxMs: prng.integer(2, Math.ceil(heartbeatIntervalMs / 2)) };
}

function generateClients(prng: Prng): SchedulePlan['clients'] {
  return {
    count: prng.integer(1, 6),
    gatherMs: prng.chance(0.5) ? 0 : Math.round(prng.between(0, 30)) / 10,
    thinkMs: prng.chance(0.5) ? prng.integer(1, 15) : prng.integer(15, 80),
    burst: prng.integer(3, 25),
    restMs: prng.integer(100, 800),
    timeoutMs: prng.chance(0.5) ? prng.integer(50, 200) : prng.integer(200, 1000),
    loyalty: prng.chance(0.5) ? 1 : 0.6,
    giveUp: prng.chance(0.5) ? 0 : 0.2,
    answerLoss: prng.chance(0.5) ? 0 : 0.03,
  };
}

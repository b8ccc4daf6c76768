import { Logger } from '@nestjs/common';
import type { RunOptions } from '../../campaign/campaign.js';
import { Freshness } from '../checks/freshness.js';
import { generatePlannedOrders } from '../schedule/generate-order-plan.js';
import { keysOfADay } from '../schedule/order-plan.js';
import type { PlanOutcome } from '../schedule/plan-outcome.js';
import { comeToRest, recoveryMsMax } from '../schedule/run-order-plan.js';
import { pointsOfIntents, type ProtocolPoint, protocolPoints } from '../store/protocol-points.js';
import type { HostKind } from '../store/group-host.js';
import { calmGroup } from '../store/group-tuning.js';
import { Shoppers } from '../store/shoppers.js';
import { replicaNames } from '../store/process-names.js';
import { Store } from '../store/store.js';
import { timing } from '../store/timing.js';
import { Prng } from '../../world/prng.js';
import { withVirtualGlobals } from '../../world/virtual-globals.js';

/** The faults that can be injected at a `ProtocolPoint`, into the process that reaches it or into other processes. */
export const directedFaults = [
  'kill it',
  'kill it twice',
  'pause it',
  'isolate it',
  'lose what it sends',
  'kill the leader',
  'kill a follower',
  'kill the group',
  'kill the catalog',
  'kill frontend-1',
  'kill frontend-2',
  'kill everything',
  'change the leader',
  'the last debit comes again',
  'cut frontend-1 off and kill the leader',
  'cut the replicas apart',
] as const;

export type DirectedFault = (typeof directedFaults)[number];

export interface DirectedRun {
  readonly point: ProtocolPoint;
  readonly fault: DirectedFault;
  readonly seed: number;
  readonly host: HostKind;
  /** The fault is injected the nth time that execution reaches `point`, counted from 1. */
  readonly visit: number;
}

export interface DirectedOutcome extends Pick<PlanOutcome, 'failure' | 'sequence'> {
  /** How often execution reached the fault injection point. */
  readonly reached: number;
  /** Whether the fault was injected. If it was not, the run proves nothing about it. */
  readonly struck: boolean;
}

const downMs = 250;
const faultMs = 1_200;
/** These fault injection points are reached rarely, so by default the fault is injected the first time. */
const rarePoints: ReadonlySet<ProtocolPoint> = new Set([
  'term begins with open intents',
  'session not opened',
  'session logged',
  'session opened',
  'session opened with open sales',
  'restock logged',
  'snapshot taken',
]);

/** Maps each injection point that only a failover reaches to the point at which the previous leader must be killed. */
const leftOpenAt: ReadonlyMap<ProtocolPoint, ProtocolPoint> = new Map([
  ['term begins with open intents', 'intent committed'],
  ['session opened with open sales', 'sale answer received'],
]);

/** The fault injection points that a run reaches only once. A run restocks once, because one product sells out once. */
const reachedOnce: ReadonlySet<ProtocolPoint> = new Set(['restock logged']);

/**
 * Returns the default for how many times execution must reach `point` before the fault is injected. That is usually
 * two, because the point is first reached just after the processes have started.
 */
export function usualVisit(point: ProtocolPoint): number {
  return rarePoints.has(point) ? 1 : 2;
}

/** Places orders, injects one fault the nth time that a `ProtocolPoint` is reached, and then checks all invariants. */
export async function runAtPoint(
  { point, fault, seed, host, visit }: DirectedRun,
  { record = false, recorder }: RunOptions = {},
): Promise<DirectedOutcome> {
  Logger.overrideLogger(false);
  const random = new Prng(seed);
  const store = new Store({
    seed,
    keepTrace: record,
    recorder,
    host,
    stock: { tux: 9, fox: 0 },
    group: calmGroup,
    keys: keysOfADay,
    ...(pointsOfIntents.has(point) && {
      releases: { earlier: replicaNames, upgradedByRestart: point !== 'term begins with open intents' },
    }),
  });
  const { world, points } = store;
  let reached = 0;
  points.watch = (visited, at) => {
    // Some injection points are reached only when a new leader finds unfinished orders. To get there, kill the current
    // leader in the middle of an order.
    if (visited === leftOpenAt.get(point) && reached < visit && (points.counts.get(visited) ?? 0) % 2 === 0) {
      return restartLater(store, at);
    }
    if (visited !== point) return;
    reached += 1;
    if (reached === visit) hit(store, fault, at);
  };
  return withVirtualGlobals(world, async () => {
    const shoppers = new Shoppers(store, new Freshness(world, store.truth));
    for (const { process } of store.services) store.start(process.name);
    await world.runUntil(3_000, () => store.leader !== undefined && store.catalog.isOpen);
    // Let the frontends get leases before the first order. Otherwise, no sale would wait for an invalidation.
    await world.runUntil(world.now + 300);
    for (let count = 0; count < 3; count++)
      shoppers.begin(generatePlannedOrders(random, 5), { pauseMsMax: 60, impatience: 0 });
    await world.runUntil(world.now + recoveryMsMax, () => shoppers.busy === 0);
    await world.runUntil(world.now + timing.orderDeadlineMs + faultMs);
    await comeToRest(store, shoppers);
    const [violation] = world.violations;
    return {
      reached,
      struck: reached >= visit,
      failure: violation && { rule: violation.rule, detail: violation.message, atMs: violation.atMs },
      sequence: world.traceLines,
    };
  });
}

function hit(store: Store, fault: DirectedFault, at: string): void {
  const { world, network, services } = store;
  const names = services.map(({ process }) => process.name);
  world.trace(`${fault} at ${at}`);
  switch (fault) {
    case 'kill it':
      return restartLater(store, at);
    case 'kill it twice':
      restartLater(store, at);
      world.schedule(world.now + downMs + 20, 'kill again', () => restartLater(store, at));
      return;
    case 'pause it':
      return store.service(at).process.pause(faultMs);
    case 'isolate it':
      for (const other of names) {
        network.cut(at, other, world.now + faultMs);
        network.cut(other, at, world.now + faultMs);
      }
      return;
    case 'lose what it sends':
      for (const other of [...names, 'shoppers']) network.cut(at, other, world.now + faultMs);
      return;
    case 'kill the leader':
      return restartLater(store, store.leader?.name ?? replicaNames[2]);
    case 'kill a follower':
      return restartLater(store, replicaNames.find((name) => name !== store.leader?.name) ?? replicaNames[0]);
    case 'kill the group':
      for (const name of replicaNames) restartLater(store, name);
      return;
    case 'kill the catalog':
      return restartLater(store, 'catalog');
    case 'kill frontend-1':
    case 'kill frontend-2':
      return restartLater(store, fault.slice('kill '.length));
    case 'kill everything':
      for (const name of names) restartLater(store, name);
      return;
    case 'cut frontend-1 off and kill the leader':
      // The catalog cannot invalidate frontend-1's cache, so the sale waits for that cache's lease to expire.
      // Meanwhile, shoppers still read that cache, and the next leader resends the same stock deduction.
      network.cut('catalog', 'frontend-1', world.now + faultMs);
      network.cut('frontend-1', 'catalog', world.now + faultMs);
      return restartLater(store, store.leader?.name ?? replicaNames[2]);
    case 'cut the replicas apart':
      // The partition outlasts the order deadline, so pending orders time out before a new leader can be elected.
      for (const from of replicaNames) {
        for (const to of replicaNames) network.cut(from, to, world.now + timing.orderDeadlineMs + faultMs);
      }
      return;
    case 'the last debit comes again': {
      const sent = store.sentToCatalog.at(-1);
      if (sent === undefined) return;
      for (const lateMs of [1, 150, 600, 1_100]) world.schedule(world.now + lateMs, 'again', () => store.repeat(sent));
      return;
    }
    case 'change the leader': {
      const { leader } = store;
      if (leader !== undefined)
        world.schedule(world.now, 'hand over', () => leader.transferLeadership(), leader.process);
    }
  }
}

function restartLater(store: Store, name: string): void {
  store.kill(name);
  store.world.schedule(store.world.now + downMs, 'restart', () => store.start(name));
}

export interface DirectedChoice {
  readonly seed: number;
  /** How many random seeds to run for each combination of a fault and an injection point. Default: 1. */
  readonly seeds?: number;
  /** Whether the simulated Raft groups run without Nest (`bare`, the default) or inside the Nest module. */
  readonly host?: HostKind;
  /**
   * For each n, one run injects the fault the nth time that its injection point is reached. Default: `usualVisit`.
   * Ignored for points that are reached only once.
   */
  readonly visits?: readonly number[];
}

/** Lists a run for every combination of injection point, fault, occurrence of that point, and seed. */
export function allDirectedRuns({ seed, seeds = 1, host = 'bare', visits }: DirectedChoice): readonly DirectedRun[] {
  const rounds = Array.from({ length: seeds }, (_unused, round) => seed + round * directedFaults.length);
  return protocolPoints.flatMap(({ name: point }) =>
    directedFaults.flatMap((fault, position) =>
      visitsOf(point, visits).flatMap((visit) =>
        rounds.map((first) => ({ point, fault, seed: first + position, host, visit })),
      ),
    ),
  );
}

function visitsOf(point: ProtocolPoint, visits: readonly number[] | undefined): readonly number[] {
  return visits === undefined || reachedOnce.has(point) ? [usualVisit(point)] : visits;
}

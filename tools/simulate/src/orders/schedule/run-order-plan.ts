import { Logger } from '@nestjs/common';
import type { RunOptions } from '../../campaign/campaign.js';
import { checkAtRest, isAtRest } from '../checks/at-rest.js';
import { Freshness } from '../checks/freshness.js';
import { watchProgress } from '../checks/progress.js';
import { FaultInjector } from '../faults/fault-injector.js';
import { bookDeliveries } from '../store/deliveries.js';
import { Shoppers } from '../store/shoppers.js';
import { Store } from '../store/store.js';
import { withVirtualGlobals } from '../../world/virtual-globals.js';
import type { PlanOutcome } from './plan-outcome.js';
import type { OrderPlan } from './order-plan.js';

/** The liveness bound: how long the store may take to recover after all faults have healed, in virtual ms. */
export const recoveryMsMax = 60_000;

const startMsMax = 2_000;

/** Runs the shoppers under the plan's faults, heals the faults, waits until the store is idle, and checks it. */
export async function runOrderPlan(
  plan: OrderPlan,
  { record = false, recorder }: RunOptions = {},
): Promise<PlanOutcome> {
  Logger.overrideLogger(false);
  const { seed, keys, shoppers: habits, faultsMs } = plan;
  const store = new Store({ ...plan, keepTrace: record, recorder });
  const { world, truth } = store;
  return withVirtualGlobals(world, async () => {
    const shoppers = new Shoppers(store, new Freshness(world, truth));
    const injector = new FaultInjector(store);
    for (const { process } of store.services) store.start(process.name);
    await world.runUntil(startMsMax, () => store.leader !== undefined && store.catalog.isOpen);
    if (plan.isOnlySlow === true) await world.runUntil(world.now + startMsMax);
    const checkProgress = plan.isOnlySlow === true ? watchProgress(store, shoppers, plan) : undefined;
    const beganAt = world.now;
    for (const wishes of habits.wishes) shoppers.begin(wishes, habits);
    if (plan.hasDeliveries === true) void bookDeliveries(store, shoppers);
    injector.schedule(plan.faults);
    await world.runUntil(beganAt + faultsMs);
    checkProgress?.();
    injector.heal();
    store.hasHealed = true;
    await comeToRest(store, shoppers);
    for (const { afterMs, wishes } of keys.visits) {
      if (world.violations.length > 0) break;
      await world.runUntil(world.now + afterMs);
      shoppers.begin(wishes, habits);
      await comeToRest(store, shoppers);
    }
    for (const voter of store.leader?.raft?.voters ?? []) {
      if (injector.lostStores.has(voter)) store.count('lost store replaced');
    }
    const [violation] = world.violations;
    return {
      report: {
        seed,
        traceDigest: world.traceDigest,
        events: world.events,
        virtualMs: world.now,
        placed: shoppers.records.filter(({ response }) => response?.kind === 'placed').length,
        refused: shoppers.records.filter(({ response }) => response?.kind === 'refused').length,
        reads: shoppers.reads,
        unanswered: shoppers.unanswered,
        faults: injector.counts,
        points: store.points.counts,
        happened: store.happened,
      },
      failure: violation && { rule: violation.rule, detail: violation.message, atMs: violation.atMs - beganAt },
      sequence: world.traceLines,
    };
  });
}

/** Checks that after the last fault every shopper gets a response, no order stays open, and all invariants hold. */
export async function comeToRest(store: Store, shoppers: Shoppers): Promise<void> {
  const { world } = store;
  world.trace('healed');
  const rested = await world.runUntil(world.now + recoveryMsMax, () => shoppers.busy === 0 && isAtRest(store));
  if (world.violations.length > 0) return;
  if (!rested)
    return world.violate(
      'Liveness',
      `${shoppers.busy} shoppers wait, or something is open, ${recoveryMsMax} ms after everything has healed`,
    );
  let isVerified = false;
  world.schedule(world.now, 'verify', () => void shoppers.verify().then(() => (isVerified = true)), shoppers.process);
  // Wait for the store to be idle again, because a higher-priority replica may become leader during the verification.
  await world.runUntil(world.now + recoveryMsMax, () => isVerified && isAtRest(store));
  if (world.violations.length > 0) return;
  if (!isVerified) return world.violate('Liveness', 'the shoppers cannot compare their orders');
  if (!isAtRest(store)) return world.violate('Liveness', 'something opened again after everything had come to rest');
  checkAtRest(store, shoppers.records);
}

import { Logger } from '@nestjs/common';
import type { Outcome, RunOptions } from '../campaign/campaign.js';
import { World } from '../world/world.js';
import { Clerks } from './clerks.js';
import { Fleet, type Member } from './fleet.js';
import { readPaths, toys, type InstancesPlan, type Step } from './plan.js';
import { Shoppers } from './shoppers.js';

/**
 * How long the simulation runs on before its final checks. It exceeds the longest fault, write and wait together, but
 * is shorter than the TTL of a cache entry.
 */
const recoveryMs = 30_000;
/** How long timeouts may take to adapt to slowness, and how long a slow write may take. */
const adaptsInMs = 10_000;
/** How many rounds of reads may load. More than one does, because entries are nested and may expire meanwhile. */
const loadingRoundsMax = 6;

export function runPlan(plan: InstancesPlan, { record = false, recorder }: RunOptions = {}): Promise<Outcome> {
  const world = new World(plan.seed, { keepTrace: record, recorder });
  Logger.overrideLogger(false);
  return run(plan, world);
}

async function run(plan: InstancesPlan, world: World): Promise<Outcome> {
  const fleet = new Fleet(world, plan);
  const shoppers = new Shoppers(fleet);
  const clerks = new Clerks(fleet);
  fleet.elect(fleet.members[0] as Member, []);
  await world.runUntil(1_000);
  await readAll(fleet, shoppers);

  for (const step of plan.steps) {
    if (world.violations.length > 0) break;
    if (plan.isInterleaved) fleet.held ??= [];
    world.trace(JSON.stringify(step));
    await take(step, fleet, shoppers, clerks);
    await world.runUntil(world.now);
  }

  await recover(fleet, shoppers);
  if (clerks.counts['stock reads'] > 0) await checkStockAtRest(fleet, clerks);
  fleet.stop();
  const [first] = world.violations;
  return {
    breach: first && { promise: first.rule, detail: first.message, atMs: first.atMs },
    digest: world.traceDigest,
    counts: { ...shoppers.counts, ...clerks.counts },
    sequence: world.traceLines,
  };
}

async function take(step: Step, fleet: Fleet, shoppers: Shoppers, clerks: Clerks): Promise<unknown> {
  const { world } = fleet;
  const member = fleet.members['at' in step ? step.at : 0] as Member;
  switch (step.kind) {
    case 'change':
      return shoppers.change(member, step);
    case 'count':
      return clerks.count(member, step);
    case 'restock':
      return clerks.restock(member, step);
    case 'read':
      return shoppers.readEverywhere(step.toy);
    case 'page':
      return shoppers.readPage(member, step);
    case 'browse':
      return shoppers.browse(step.toy);
    case 'wait':
      fleet.releaseAll();
      return world.runUntil(world.now + step.ms);
    case 'restart':
      return fleet.restart(member);
    case 'leave':
      return member.process.after(0, () => void member.running?.instance.leave().then(() => fleet.restart(member)));
    case 'pause':
      return member.process.pause(step.ms);
    case 'cut':
      return (member.cutUntil = world.now + step.ms);
    case 'sever': {
      const other = fleet.members[step.from] as Member;
      member.severedUntil.set(other, world.now + step.ms);
      return other.severedUntil.set(member, world.now + step.ms);
    }
    case 'elect':
      return fleet.elect(member, step.heardAfterMs);
    case 'slow':
      await recover(fleet, shoppers);
      fleet.slowness = step;
      return checkProgress(fleet, shoppers);
    case 'release':
      for (const place of step.places) {
        fleet.held?.splice(place % fleet.held.length, 1)[0]?.();
        await world.runUntil(world.now);
      }
      return undefined;
  }
}

async function readAll({ world }: Fleet, shoppers: Shoppers): Promise<void> {
  for (const toy of toys) shoppers.readEverywhere(toy);
  await world.runUntil(world.now + 500);
}

async function recover(fleet: Fleet, shoppers: Shoppers): Promise<void> {
  const { world } = fleet;
  fleet.slowness = undefined;
  fleet.releaseAll();
  await world.runUntil(world.now + recoveryMs);
  shoppers.requireInvalidationsSent();
  await readAll(fleet, shoppers);
  if (world.violations.length === 0) checkRecovery(fleet, shoppers);
}

async function checkProgress({ world, members }: Fleet, shoppers: Shoppers): Promise<void> {
  await world.runUntil(world.now + adaptsInMs);
  const expected = shoppers.counts.acknowledged + toys.length * members.length;
  for (const toy of toys)
    for (const [at, member] of members.entries()) {
      shoppers.change(member, { kind: 'change', at, toy, manner: 'plain', names: 'key', lastsMs: 0 });
      await world.runUntil(world.now + world.prng.between(0, 1_000));
    }
  await world.runUntil(world.now + adaptsInMs);
  const missing = expected - shoppers.counts.acknowledged;
  if (missing > 0) world.violate('Progress', `${missing} writes were not acknowledged while the system was slow`);
}

async function checkStockAtRest({ world, members }: Fleet, clerks: Clerks): Promise<void> {
  if (clerks.open.size > 0) world.violate('Recovery', `${clerks.open.size} reads and writes of stock still wait`);
  clerks.requireInvalidationsSent();
  const readOn = async (readers: readonly Member[]) => {
    for (const member of readers) clerks.count(member, { toy: 'tux', paths: readPaths, lastsMs: 0 });
    await world.runUntil(world.now);
    await world.runUntil(world.now + recoveryMs, () => clerks.open.size === 0);
  };
  for (let round = 0; round <= loadingRoundsMax; round++) {
    const loads = clerks.counts['stock loads'];
    for (const member of members) await readOn([member]);
    if (clerks.counts['stock loads'] === loads) return;
  }
  world.violate('Loads Stop', `reads still load after ${loadingRoundsMax} rounds without a write`);
}

function checkRecovery({ world, members }: Fleet, { open }: Shoppers): void {
  if (open.size > 0) world.violate('Recovery', `${open.size} changes still wait`);
  for (const { role, running, process } of members)
    if (role === 'serves' && running?.cache.stats().leaseInForce !== true)
      world.violate('Recovery', `${process.name} does not cache: ${running?.cache.explain('toys/tux').because}`);
}

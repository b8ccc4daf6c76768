import { cacheMutants } from './cache/cache-mutants.js';
import { moduleMutants } from './cache/modules/module-mutants.js';
import { cachePromises, modulePromises } from './cache/promises.js';
import type { Campaign, Simulation } from './campaign/campaign.js';
import { unknown } from './command-line/choices.js';
import { instanceMutants } from './instances/mutants.js';
import { instancePromises } from './instances/promises.js';
import { jobMutants } from './jobs/job-mutants.js';
import { jobPromises } from './jobs/promises.js';
import { knownLeaderBugs, knownOrderBugs, knownRaftBugs } from './known-bugs/subjects.js';
import { leaderMutants } from './leader/mutants/leader-mutants.js';
import { leaderPromises } from './leader/promises.js';
import { coherenceMutants } from './live/coherence/coherence-mutants.js';
import { livePromises, storedPromises } from './live/promises.js';
import { orderRules } from './orders/checks/order-rule.js';
import { orderMutants } from './orders/mutants/order-mutants.js';
import { raftMutants } from './raft/mutants/raft-mutants.js';
import { maelstromPromises } from './maelstrom/promises.js';
import { ownRaftPromises } from './own-raft/promises.js';
import { raftPromises } from './raft/promises.js';

/** Every way in which the code is put under faults. A new campaign is a new entry: see docs/testing.md. */
export const campaigns: readonly Campaign[] = [
  {
    name: 'raft',
    aliases: ['run'],
    sentence: 'The consensus core under random faults.',
    world: 'virtual',
    faults: 'crashes, partitions, lost and late messages, bad disks and clocks, new members',
    shoppers: 'clients that append and read',
    promises: raftPromises,
    mutants: raftMutants,
    knownBugs: knownRaftBugs,
    simulation: async () => (await import('./raft/simulation.js')).simulation,
  },
  {
    name: 'leader',
    sentence: 'The module around the core, through the specs that guard its rules.',
    world: 'live',
    faults: 'torn writes, failed syncs, full disks, lost folders, wrong clocks',
    shoppers: 'the callers in each spec',
    promises: leaderPromises,
    mutants: leaderMutants,
    knownBugs: knownLeaderBugs,
    command: async (command) => (await import('./leader/run-specs.js')).defineLeader(command),
    hunt: async (mutant) => (await import('./leader/run-specs.js')).huntWithSpecs(mutant),
    control: async (mutants) => (await import('./leader/run-specs.js')).passesUnchanged(mutants),
  },
  {
    name: 'jobs',
    sentence: 'The scheduler and the record of jobs with random options, on a modelled log.',
    world: 'virtual',
    faults: 'kills, pauses, cuts, clock steps, full disks, hand-overs, other releases',
    shoppers: 'operators who run, pause and resume',
    promises: jobPromises,
    mutants: jobMutants,
    simulation: async () => (await import('./jobs/simulation.js')).simulation,
  },
  {
    name: 'orders',
    sentence: 'The whole store, with its real classes, under random faults.',
    world: 'virtual',
    faults: 'deaths, pauses, cuts, slow and lost disks, clock jumps, upgrades',
    shoppers: 'read, order, and ask again under the same key',
    promises: orderRules,
    mutants: orderMutants,
    knownBugs: knownOrderBugs,
    simulation: async () => (await import('./orders/simulation.js')).simulation,
  },
  {
    name: 'order-points',
    sentence: 'Each fault at each point of an order’s way. Fails also when a fault never struck.',
    world: 'virtual',
    faults: 'one a run, at a named point',
    shoppers: 'read, order, and ask again under the same key',
    promises: orderRules,
    mutants: [],
    command: async (command) => (await import('./orders/directed/points-command.js')).definePoints(command),
  },
  {
    name: 'cache',
    sentence: 'The core of the coherent cache: one owner, several frontends.',
    world: 'virtual',
    faults: 'lost, late and repeated messages, cuts, restarts, pauses, clocks of different rates',
    shoppers: 'read and order',
    promises: cachePromises,
    mutants: cacheMutants,
    simulation: async () => (await import('./cache/simulation.js')).simulation,
  },
  {
    name: 'cache-modules',
    sentence: 'The cache’s real modules, from interceptor to publisher, one message at a time.',
    world: 'virtual',
    faults: 'lost, late and repeated messages, cuts, restarts',
    shoppers: 'read and order',
    promises: modulePromises,
    mutants: moduleMutants,
    simulation: async () => (await import('./cache/modules/simulation.js')).simulation,
  },
  {
    name: 'instances',
    sentence: 'The caches of equal instances on one database.',
    world: 'virtual',
    faults: 'deaths around the commit, new leaders, cuts, pauses, late messages',
    shoppers: 'read, change, roll back, and nest changes',
    promises: instancePromises,
    mutants: instanceMutants,
    simulation: async () => (await import('./instances/simulation.js')).simulation,
  },
  {
    name: 'instances-live',
    sentence: 'Every answer of five instances on one PostgreSQL is checked for an old price.',
    world: 'live',
    faults: 'deaths, pauses and cuts of leaders and followers',
    shoppers: 'four writers, and readers at every instance',
    promises: { Acknowledged: instancePromises.Acknowledged },
    mutants: [],
    command: async (command) => (await import('./instances/live/live-command.js')).define(command),
  },
  {
    name: 'chaos',
    sentence: 'Shoppers order from a store whose processes are killed.',
    world: 'live',
    faults: 'deaths; on request pauses, cuts and bad disks',
    shoppers: 'read, order, and ask again under the same key',
    promises: livePromises,
    mutants: [],
    command: async (command) => (await import('./live/live-commands.js')).defineChaos(command),
  },
  {
    name: 'coherence',
    sentence: 'Every answer of every frontend is checked for old stock.',
    world: 'live',
    faults: 'deaths, pauses and cuts of catalog and frontends',
    shoppers: 'one buyer a product, and readers at every frontend',
    promises: livePromises,
    mutants: coherenceMutants,
    command: async (command) => (await import('./live/live-commands.js')).defineCoherence(command),
    hunt: async (mutant) => (await import('./live/live-actions.js')).huntWithReaders(mutant),
  },
  {
    name: 'evaluate',
    sentence: 'Latencies with and without the cache and while replicas are killed, as a page with charts and as JSON.',
    world: 'live',
    faults: 'deaths of order replicas',
    shoppers: 'those of `npm run client`',
    promises: storedPromises,
    mutants: [],
    command: async (command) => (await import('./evaluation/cli/evaluate-command.js')).defineEvaluate(command),
  },
  {
    name: 'own-raft',
    sentence: 'Your own Raft in TypeScript; the verdict names the rule that broke.',
    world: 'virtual',
    faults: 'directed scenarios for figure 2 of the paper, and the faults of `raft` that it has to survive',
    shoppers: 'those of `raft`, without reads',
    promises: ownRaftPromises,
    mutants: [],
    command: async (command) => (await import('./own-raft/own-raft-command.js')).define(command),
  },
  {
    name: 'maelstrom',
    sentence: "Your own program in any language that speaks Maelstrom's protocol (lin-kv).",
    world: 'live',
    faults: 'partitions, pauses, lost and late messages; on request repeats and deaths',
    shoppers: 'three clients a node that read, write and compare-and-set',
    promises: maelstromPromises,
    mutants: [],
    command: async (command) => (await import('./maelstrom/maelstrom-command.js')).define(command),
  },
];

/** @throws UsageError */
export function campaignCalled(typed: string, among = campaigns, what = 'campaign'): Campaign {
  const campaign = among.find(({ name, aliases = [] }) => [name, ...aliases].includes(typed));
  if (campaign !== undefined) return campaign;
  const names = among.map(({ name }) => name);
  throw unknown(what, typed, names);
}

/** @throws UsageError */
export async function simulationCalled(name: string): Promise<Simulation> {
  const simulated = campaigns.filter(({ simulation }) => simulation !== undefined);
  return (await campaignCalled(name, simulated, 'campaign of schedules').simulation?.()) as Simulation;
}

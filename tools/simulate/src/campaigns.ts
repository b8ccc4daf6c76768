import { coreMutants } from './cache/mutants/core-mutants.js';
import { moduleMutants } from './cache/mutants/module-mutants.js';
import { ownerMutants } from './cache/mutants/owner-mutants.js';
import { cacheGuarantees } from './cache/guarantees.js';
import type { Campaign, Simulation } from './campaign/campaign.js';
import { unknown } from './command-line/choices.js';
import { instanceMutants } from './instances/mutants.js';
import { nestedLoadMutants } from './instances/nested-load-mutants.js';
import { instanceGuarantees } from './instances/guarantees.js';
import { jobMutants } from './jobs/job-mutants.js';
import { jobGuarantees } from './jobs/guarantees.js';
import { requestMutants } from './jobs/request-mutants.js';
import { orderRules } from './orders/checks/order-rule.js';
import { orderMutants } from './orders/mutants/order-mutants.js';
import { raftMutants } from './raft/mutants/raft-mutants.js';
import { raftGuarantees } from './raft/guarantees.js';

/** The simulations that `npm run simulate` offers. docs/contributing/testing.md says how to add one. */
export const campaigns: readonly Campaign[] = [
  {
    name: 'raft',
    description: 'The Raft consensus core under random faults.',
    world: 'virtual',
    faults: 'crashes, partitions, lost and delayed messages, faulty disks and clocks, new members',
    shoppers: 'clients that append and read',
    guarantees: raftGuarantees,
    mutants: raftMutants,
    simulation: async () => (await import('./raft/simulation.js')).simulation,
  },
  {
    name: 'jobs',
    description: 'The job scheduler and the job history with random options, on a modelled log.',
    world: 'virtual',
    faults: 'kills, pauses, partitions, clock jumps, full disks, leadership transfers, mixed releases',
    shoppers: 'operators who run, pause and resume jobs',
    guarantees: jobGuarantees,
    mutants: [...jobMutants, ...requestMutants],
    simulation: async () => (await import('./jobs/simulation.js')).simulation,
  },
  {
    name: 'orders',
    description: 'The whole store, with its real classes, under random faults.',
    world: 'virtual',
    faults: 'crashes, pauses, partitions, slow links, slow and lost disks, clock jumps, upgrades',
    shoppers: 'read, order, and retry with the same idempotency key',
    guarantees: orderRules,
    mutants: orderMutants,
    simulation: async () => (await import('./orders/simulation.js')).simulation,
  },
  {
    name: 'order-points',
    description: 'Each fault at each point of an order’s request path. Also fails if a fault was never injected.',
    world: 'virtual',
    faults: 'one per run, at a named point',
    shoppers: 'read, order, and retry with the same idempotency key',
    guarantees: orderRules,
    mutants: [],
    command: async (command) => (await import('./orders/directed/points-command.js')).definePoints(command),
  },
  {
    name: 'cache',
    description: 'The cache’s real classes, from interceptor to publisher, one message at a time.',
    world: 'virtual',
    faults: 'lost, delayed and duplicated messages, partitions, restarts, pauses, clock drift',
    shoppers: 'read and order',
    guarantees: cacheGuarantees,
    mutants: [...coreMutants, ...ownerMutants, ...moduleMutants],
    simulation: async () => (await import('./cache/simulation.js')).simulation,
  },
  {
    name: 'instances',
    description: 'The caches of several instances of one application that share a database.',
    world: 'virtual',
    faults: 'crashes around the commit, leader changes, partitions, pauses, delayed messages, lasting slowness',
    shoppers: 'read, write, roll back, and nest writes and loads',
    guarantees: instanceGuarantees,
    mutants: [...instanceMutants, ...nestedLoadMutants],
    simulation: async () => (await import('./instances/simulation.js')).simulation,
  },
];

/** @throws UsageError */
export function campaignCalled(typed: string, among = campaigns, what = 'campaign'): Campaign {
  const campaign = among.find(({ name }) => name === typed);
  if (campaign !== undefined) return campaign;
  const names = among.map(({ name }) => name);
  throw unknown(what, typed, names);
}

/** @throws UsageError */
export async function simulationCalled(name: string): Promise<Simulation> {
  const simulated = campaigns.filter(({ simulation }) => simulation !== undefined);
  return (await campaignCalled(name, simulated, 'campaign of schedules').simulation?.()) as Simulation;
}

import type { Campaign } from '@toystore/simulate/campaign/campaign';
import { instanceGuarantees } from '@toystore/simulate/instances/guarantees';
import { coherenceMutants } from './coherence/coherence-mutants.js';
import { liveGuarantees, storedGuarantees } from './guarantees.js';

/** The chaos tests on real processes, which `npm run simulate` lists after its simulated ones. */
export const campaigns: readonly Campaign[] = [
  {
    name: 'instances-live',
    description: 'Checks every response of five instances on one PostgreSQL database for a stale price.',
    world: 'live',
    faults: 'crashes, pauses and partitions of leaders and followers',
    shoppers: 'four writers, and readers at every instance',
    guarantees: { Acknowledged: instanceGuarantees.Acknowledged },
    mutants: [],
    command: async (command) => (await import('./instances/live-command.js')).define(command),
  },
  {
    name: 'chaos',
    description: 'Shoppers order from a store whose processes are killed.',
    world: 'live',
    faults: 'crashes; optionally pauses, partitions and faulty disks',
    shoppers: 'read, order, and retry with the same idempotency key',
    guarantees: liveGuarantees,
    mutants: [],
    command: async (command) => (await import('./live-commands.js')).defineChaos(command),
  },
  {
    name: 'coherence',
    description: 'Checks every response of every frontend for stale stock.',
    world: 'live',
    faults: 'crashes, pauses and partitions of the catalog and the frontends',
    shoppers: 'one buyer per product, and readers at every frontend',
    guarantees: liveGuarantees,
    mutants: coherenceMutants,
    command: async (command) => (await import('./live-commands.js')).defineCoherence(command),
    runMutant: async (mutant) => (await import('./live-actions.js')).runMutantWithReaders(mutant),
  },
  {
    name: 'evaluate',
    description:
      'Measures latency with and without the cache and while replicas are killed. Writes an HTML report and JSON.',
    world: 'live',
    faults: 'crashes of order replicas',
    shoppers: 'the same as in `npm run client`',
    guarantees: storedGuarantees,
    mutants: [],
    command: async (command) => (await import('./evaluation/cli/evaluate-command.js')).defineEvaluate(command),
  },
];

import type { Campaign } from '@toystore/simulate/campaign/campaign';
import type { Command } from 'commander';
import { rulesCommand } from './lessons/rules-command.js';
import { maelstromGuarantees } from './maelstrom/guarantees.js';
import { ownRaftGuarantees } from './own-raft/guarantees.js';
import { ownStoreGuarantees } from './own-store/guarantees.js';
import { playCommand } from './player/play-command.js';

export { watch } from './player/watch.js';

export const commands = (): readonly Command[] => [rulesCommand(), playCommand()];

/** The simulations that test a student's program. `npm run simulate` lists them after its built-in ones. */
export const campaigns: readonly Campaign[] = [
  {
    name: 'own-raft',
    description: 'Your own Raft in TypeScript; the verdict names the rule that broke.',
    world: 'virtual',
    faults: 'directed scenarios for figure 2 of the paper, and the faults of `raft` that it has to survive',
    shoppers: 'the same as in `raft`, without reads',
    guarantees: ownRaftGuarantees,
    mutants: [],
    command: async (command) => (await import('./own-raft/own-raft-command.js')).define(command),
  },
  {
    name: 'maelstrom',
    description: "Your own program in any language that speaks Maelstrom's protocol (lin-kv).",
    world: 'live',
    faults: 'partitions, pauses, lost and delayed messages; optionally duplicates and crashes',
    shoppers: 'three clients per node that read, write and compare-and-set',
    guarantees: maelstromGuarantees,
    mutants: [],
    command: async (command) => (await import('./maelstrom/maelstrom-command.js')).define(command),
  },
  {
    name: 'own-store',
    description: 'Your own toy store in any language, checked through its public API.',
    world: 'live',
    faults: 'pauses of the catalog, and crashes of each replica and of all three',
    shoppers: 'directed requests, and the five shoppers of `npm run client`',
    guarantees: ownStoreGuarantees,
    mutants: [],
    command: async (command) => (await import('./own-store/own-store-command.js')).define(command),
  },
];

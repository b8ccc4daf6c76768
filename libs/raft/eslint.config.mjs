import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    // The rows are import layers: a module may import only from the rows below its own. The first two rows dispatch
    // inputs and messages to their handlers.
    ['raft'],
    ['receive-message', 'tick-leader'],
    // The next four import layers implement the Raft algorithm: elections, membership, replication and role changes.
    ['election', 'membership'],
    ['leadership'],
    ['replication', 'snapshot'],
    ['roles'],
    // The next two import layers contain a replica's state, its log and its pending effects.
    ['state'],
    ['log', 'outbox'],
    // The remaining import layers define inputs, effects, data types and basic helpers.
    ['effect', 'input'],
    ['message', 'trace'],
    ['entry', 'options'],
    ['configuration'],
    ['ids', 'prng', 'quorum'],
    ['invariant'],
  ]),
];

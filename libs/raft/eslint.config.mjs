import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    // Dispatch of inputs.
    ['raft'],
    ['receive-message', 'tick-leader'],
    // The rules of the algorithm.
    ['election', 'membership'],
    ['leadership'],
    ['replication', 'snapshot'],
    ['roles'],
    // The state of a replica.
    ['state'],
    ['log', 'outbox'],
    // Inputs, effects and data types.
    ['effect', 'input'],
    ['message', 'trace'],
    ['entry', 'options'],
    ['configuration'],
    ['ids', 'prng', 'quorum'],
    ['invariant'],
  ]),
];

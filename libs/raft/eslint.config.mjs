import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    // Which rule an input goes to.
    ['raft'],
    ['receive-message', 'tick-leader'],
    // The rules.
    ['election', 'membership'],
    ['leadership'],
    ['replication', 'snapshot'],
    ['roles'],
    // What a replica knows.
    ['state'],
    ['log', 'outbox'],
    // What goes in and comes out.
    ['effect', 'input'],
    ['message', 'trace'],
    ['entry', 'options'],
    ['configuration'],
    ['ids', 'prng', 'quorum'],
    ['invariant'],
  ]),
];

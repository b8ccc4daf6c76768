import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['clients', 'openapi'], // typed calls, and the description of their messages
    ['audit', 'cluster', 'debits', 'faults', 'lab', 'sales'], // messages between the store's processes
    ['orders', 'problem'], // messages that shoppers see
    ['products'],
    ['validation'],
    ['money', 'routes', 'transport', 'unreachable'],
  ]),
];

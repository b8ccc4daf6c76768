import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['peers'], // the Nest module that the services import
    ['calls', 'engine', 'faults'],
    ['data-folder', 'lost-files', 'tracing'],
  ]),
];

import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['peers'], // the Nest module that the services import
    ['catalog-group', 'engine', 'faults', 'streams'],
    ['cache', 'lost-files', 'tracing'],
  ]),
];

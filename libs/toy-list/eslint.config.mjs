import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['program'],
    ['list'], // runs the steps below, and reports the result
    ['ambiguities'], // columns and rows that need a decision by the user
    ['rows'],
    ['table'],
    ['cells', 'encoding'],
    ['toys-problem'],
  ]),
];

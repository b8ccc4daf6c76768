import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['fleet'], // the report of a client run
    ['chart'], // charts in SVG
    ['page'], // markup
  ]),
];

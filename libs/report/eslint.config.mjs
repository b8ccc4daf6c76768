import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['fleet'], // what shoppers noticed, as a page
    ['chart'], // charts in SVG
    ['page'], // markup
  ]),
];

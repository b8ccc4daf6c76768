import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['server', 'tour'], // the standalone player and the guided tour
    ['lab-page', 'message-trace', 'lessons', 'traffic'], // service observers, lesson searches and simulated shoppers
    ['live', 'player'], // this layer and those below it run in browsers
    ['control', 'picture'],
    ['recording'],
  ]),
];

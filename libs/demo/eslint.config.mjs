import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['server', 'tour'], // the player without a store; the guided tour
    ['lab-page', 'message-trace', 'lessons', 'traffic'], // the observers of the services; searches; shoppers
    ['live', 'player'], // from here on down, code runs in browsers
    ['control', 'picture', 'recording'],
  ]),
];

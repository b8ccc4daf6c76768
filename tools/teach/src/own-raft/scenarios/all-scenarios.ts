import { elections } from './elections.js';
import { followers } from './followers.js';
import { leaders } from './leaders.js';
import { progress } from './progress.js';
import { restarts } from './restarts.js';
import { restriction } from './restriction.js';
import type { Scenario } from './scenario.js';
import { deniedVoteLeavesTimer, timers } from './timers.js';

/** Later scenarios rely on the rules of earlier ones, so the first failure is the one to fix. */
export const scenarios: readonly Scenario[] = [
  ...[...elections, ...timers, ...followers, ...leaders],
  ...[...restriction, deniedVoteLeavesTimer, ...restarts, ...progress],
];

import { elections } from './elections.js';
import { followers } from './followers.js';
import { leaders } from './leaders.js';
import { progress } from './progress.js';
import { restarts } from './restarts.js';
import { restriction } from './restriction.js';
import type { Scenario } from './scenario.js';
import { deniedVoteLeavesTimer, timers } from './timers.js';

/** The tests for a student's Raft. Each relies on the rules tested before it, so start with the first failure. */
export const scenarios: readonly Scenario[] = [
  ...[...elections, ...timers, ...followers, ...leaders],
  ...[...restriction, deniedVoteLeavesTimer, ...restarts, ...progress],
];

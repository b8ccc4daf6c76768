import { disturbances } from './disturbances.js';
import { elections } from './elections.js';
import { leadershipTransfers } from './leadership-transfers.js';
import { membership } from './membership.js';
import { reads } from './reads.js';
import { replication } from './replication.js';
import type { Scenario } from './scenario.js';
import { slowLinks } from './slow-links.js';
import { snapshots } from './snapshots.js';
import { takeOvers } from './take-overs.js';

/**
 * Scripted scenarios for situations that randomized simulations reach rarely or never. Each scenario has a `name` and a
 * `run` function, which returns normally on a correct Raft core and throws otherwise.
 */
export const scenarios: readonly Scenario[] = [
  ...elections,
  ...replication,
  ...slowLinks,
  ...reads,
  ...snapshots,
  ...membership,
  ...disturbances,
  ...takeOvers,
  ...leadershipTransfers,
];

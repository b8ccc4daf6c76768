import { elections } from './elections.js';
import { leadership } from './leadership.js';
import { membership } from './membership.js';
import type { Mutant } from '../../mutants/mutant.js';
import { replication } from './replication.js';
import { snapshots } from './snapshots.js';

export const raftMutants: readonly Mutant[] = [
  ...elections,
  ...replication,
  ...leadership,
  ...snapshots,
  ...membership,
];

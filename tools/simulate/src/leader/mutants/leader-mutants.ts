import type { Mutant } from '../../mutants/mutant.js';
import { callers } from './callers.js';
import { directory } from './directory.js';
import { disk } from './disk.js';
import { fences } from './fences.js';
import { leadership } from './leadership.js';
import { lostWrites } from './lost-writes.js';
import { peers } from './peers.js';
import { placement } from './placement.js';
import { recovery } from './recovery.js';
import { replicatedState } from './replicated-state.js';
import { slowness } from './slowness.js';
import { starts } from './starts.js';

export const leaderMutants: readonly Mutant[] = [
  ...disk,
  ...recovery,
  ...starts,
  ...replicatedState,
  ...callers,
  ...leadership,
  ...slowness,
  ...placement,
  ...lostWrites,
  ...fences,
  ...peers,
  ...directory,
];

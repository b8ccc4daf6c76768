import type { Mutant } from '@quorumkit/cache/internal/testing';
import { plantedBugs, theAlgorithm } from './models.js';

// The edit of a cache mutant puts the mutant's name here.
const plantedName: string | undefined = undefined;

/** The coherence rules that the cache's simulations run: the real ones, unless a mutant is planted in this process. */
export const rulesUnderTest: Mutant = plantedBugs.find(({ name }) => name === plantedName) ?? theAlgorithm;

import { Prng } from '@quorumkit/raft/testing';

/** Returns a seeded replacement for `Math.random`. */
export function seededRandom(seed: number): () => number {
  const prng = new Prng(seed);
  return () => prng.next();
}

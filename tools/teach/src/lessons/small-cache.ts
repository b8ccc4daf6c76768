import { Logger } from '@nestjs/common';
import { RealStore } from '@toystore/simulate/cache/real-store';
import { type Step, take } from '@toystore/simulate/cache/step';
import type { SmallWorld } from './small-world.js';

const frontend = 'f1';
const name = 'tux';
const poll: Step = { kind: 'get', frontend, name, asBuyer: false };
const sell: Step = { kind: 'sell', names: [name], mode: 'strict', present: true };
const outlastLease: Step = { kind: 'pass', ms: 2_500 };
const stockResponse = { what: 'read', leg: 'answer' } as const;

const actions = {
  look: [`a shopper views ${name}`, poll],
  sale: [`a shopper buys a ${name}`, sell],
  'slow look': [
    `a shopper views ${name}, and the owner's responses about stock are delayed from now on`,
    { kind: 'hinder', frontend, traffic: stockResponse, how: 'held' },
    poll,
  ],
  heal: ['the network recovers, and the delayed messages arrive', { kind: 'heal' }],
  cut: [`${frontend} is partitioned from the owner`, { kind: 'cut', frontend, direction: 'both' }],
  wait: ['more than one lease duration passes', outlastLease],
  restart: ['the owner restarts', { kind: 'restart owner', leaseMs: 2_000 }],
} satisfies Record<string, readonly [sentence: string, ...steps: Step[]]>;

export interface CacheMove {
  readonly kind: keyof typeof actions;
}

const linkMs = 5;
/** The number of network hops after each lesson action: enough for a request, its response and their effects. */
const hopsPerMove = 4;

/** The simulation for the cache lessons: the real cache, the service that owns the data, and one toy. */
export const smallCache: SmallWorld<CacheMove> = {
  moves: (Object.keys(actions) as CacheMove['kind'][]).map((kind) => ({ kind })),
  movesMax: 5,
  async play(moves, recorder) {
    Logger.overrideLogger(false);
    const store = new RealStore({ recorder, frontends: [frontend] });
    await store.start();
    recorder?.forgetDetails();
    recorder?.note(`The owner stores the stock. ${frontend} has an empty cache, and a lease that it renews.`);
    for (const [offset, { kind }] of moves.entries()) {
      // Skip a schedule that makes the same move twice in a row, because the repetition changes nothing that matters.
      if (kind === moves[offset - 1]?.kind) return { kind: 'impossible' };
      const [sentence, ...steps] = actions[kind];
      recorder?.note(`Move ${offset + 1}: ${sentence}.`);
      for (const step of steps) await take(step, store);
      for (let hop = 0; hop < hopsPerMove && store.broken.length === 0; hop += 1) {
        await store.scheduler.advance(linkMs);
        await store.network.calm(1);
      }
      if (store.broken.length > 0) return { kind: 'broken' };
    }
    // When recording, run for longer than a lease, so that waiting sales and reads finish and are recorded.
    if (recorder !== undefined) await take(outlastLease, store);
    return { kind: 'kept' };
  },
};

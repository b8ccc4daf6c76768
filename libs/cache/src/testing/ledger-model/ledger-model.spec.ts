import { describe, expect, it } from '@jest/globals';

import { walkLedger } from './walk-ledger.js';

const onlySeed = process.env['CACHE_LEDGER_SEED'];
const seedCount = Number(process.env['CACHE_LEDGER_SEEDS'] ?? 1_000);

describe('SubscriberLedger (tracks which caches a write must wait for), model-checked with random walks', () => {
  it(`upholds every coherence guarantee in ${onlySeed === undefined ? `${seedCount} walks` : `the walk of seed ${onlySeed}`}`, () => {
    const seeds =
      onlySeed === undefined ? Array.from({ length: seedCount }, (_, index) => index + 1) : [Number(onlySeed)];
    const replayOf = (seed: number): string =>
      `CACHE_LEDGER_SEED=${seed} npx jest libs/cache/src/testing/ledger-model/ledger-model.spec.ts`;

    for (const seed of seeds) {
      const broken = walkLedger(seed);
      expect(broken && { ...broken, replay: replayOf(seed) }).toBeUndefined();
    }
  }, 300_000);
});

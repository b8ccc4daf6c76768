import { describe, expect, it } from '@jest/globals';
import { interleavedRounds } from './interleaved-rounds.js';

describe('interleavedRounds', () => {
  it('reverses the order of the benchmarked variants in every second round, and groups the results by variant', async () => {
    let turn = 0;

    const results = await interleavedRounds(['a', 'b'], 3, (name) => Promise.resolve(`${name}${++turn}`));

    expect(results).toEqual([
      ['a1', 'a4', 'a5'],
      ['b2', 'b3', 'b6'],
    ]);
  });
});

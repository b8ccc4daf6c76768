import { describe, expect, it } from '@jest/globals';
import { ReadRounds } from './read-rounds.js';

describe('ReadRounds, which batches the leadership confirmations for linearizable reads,', () => {
  it('shares one quorum round among all readers that arrived before the round started', async () => {
    const rounds = new ReadRounds(10);
    const readers = [rounds.request(1000), rounds.request(1000)];

    rounds.confirmed(rounds.start() as number, { index: 5, term: 2 });

    await expect(Promise.all(readers)).resolves.toEqual([
      { index: 5, term: 2 },
      { index: 5, term: 2 },
    ]);
    expect(rounds.start()).toBeUndefined();
  });

  it('does not add a reader to a running round, because that round may have been confirmed before the read began', async () => {
    const rounds = new ReadRounds(10);
    const early = rounds.request(1000);
    const first = rounds.start() as number;
    const late = rounds.request(1000);

    rounds.confirmed(first, { index: 5, term: 2 });
    await early;
    rounds.confirmed(rounds.start() as number, { index: 6, term: 2 });

    await expect(late).resolves.toEqual({ index: 6, term: 2 });
  });
});

import { describe, expect, it } from '@jest/globals';
import { toReplicaId } from '../ids.js';
import { TakeoverPatience } from './takeover-patience.js';

const a = toReplicaId('a');
const b = toReplicaId('b');
const c = toReplicaId('c');
const stableMs = 1000;

describe('the time for which a higher-priority follower must be stable before it receives leadership', () => {
  it('doubles with each failed transfer, up to a factor of 32', () => {
    const patience = new TakeoverPatience(stableMs);
    const needed = [0, 1, 2, 3, 4, 5, 6].map((round) => {
      const before = patience.neededMs(b, round);
      patience.offered(b);
      patience.leaderIs(a, round);
      return before;
    });

    expect(needed).toEqual([1, 2, 4, 8, 16, 32, 32].map((times) => times * stableMs));
    expect(patience.neededMs(c, 6)).toBe(stableMs);
  });

  it('returns to the configured duration once that follower becomes the leader, whether by a transfer or by an election', () => {
    const patience = new TakeoverPatience(stableMs);
    patience.refused(b, 0);
    patience.refused(c, 0);

    patience.offered(b);
    patience.leaderIs(b, 0);
    patience.leaderIs(c, 0);

    expect([patience.neededMs(b, 0), patience.neededMs(c, 0)]).toEqual([stableMs, stableMs]);
  });

  it('doubles only once for each failed transfer', () => {
    const patience = new TakeoverPatience(stableMs);
    patience.offered(b);

    patience.leaderIs(a, 0);
    patience.leaderIs(a, 0);

    expect(patience.neededMs(b, 0)).toBe(2 * stableMs);
  });

  it('returns to the configured duration once no leadership transfer has failed for 64 times that duration', () => {
    const patience = new TakeoverPatience(stableMs);
    patience.refused(b, 0);

    expect(patience.neededMs(b, 64 * stableMs - 1)).toBe(2 * stableMs);
    expect(patience.neededMs(b, 64 * stableMs)).toBe(stableMs);
  });
});

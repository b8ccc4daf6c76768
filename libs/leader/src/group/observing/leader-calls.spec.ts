import { describe, expect, it } from '@jest/globals';
import { sleep } from '../../primitives/clock.js';
import { DeadlineExceededError } from '../../primitives/errors/leader-errors.js';
import { ManualClock } from '../../testing/manual-clock.js';
import type { GroupReplica } from '../runtime/group-replica.js';
import { atLeader } from './leader-calls.js';

/** Makes a call with a deadline of 5 s. Each attempt takes the given time, and returns its own number. */
async function call(attemptsMs: readonly number[], { isRepeatable } = { isRepeatable: true }): Promise<unknown> {
  const clock = new ManualClock();
  const replica = { ports: { clock }, leaderRef: () => ({ id: 'a', url: 'http://a' }) } as unknown as GroupReplica;
  let attempts = 0;
  const outcome = atLeader(replica, clock.now() + 5000, {
    isRepeatable,
    noResponseError: () => new DeadlineExceededError('the leader'),
    send: async (_leader, timeoutMs) => {
      const number = ++attempts;
      const takesMs = attemptsMs[number - 1] ?? Infinity;
      await sleep(clock, Math.min(takesMs, timeoutMs));
      if (takesMs > timeoutMs) throw new DOMException('timed out', 'TimeoutError');
      return number;
    },
  }).catch((error: unknown) => error);
  await clock.advance(5000);
  return outcome;
}

describe('a call to the leader', () => {
  it('accepts the late response of a slow leader', async () => {
    expect(await call([4000, 4000, 4000])).toBe(1);
  });

  it('is sent again while its first attempt hangs', async () => {
    expect(await call([Infinity, 10])).toBe(2);
  });

  it('is not sent again if that is unsafe', async () => {
    expect(await call([Infinity, 10], { isRepeatable: false })).toBeInstanceOf(DeadlineExceededError);
  });

  it('reports the missing response at the deadline', async () => {
    expect(await call([])).toBeInstanceOf(DeadlineExceededError);
  });
});

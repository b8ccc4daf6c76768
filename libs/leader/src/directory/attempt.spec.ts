import { describe, expect, it } from '@jest/globals';
import { BehaviorSubject } from 'rxjs';
import { ManualClock } from '../testing/manual-clock.js';
import { AttemptTimeoutError, runAttempt } from './attempt.js';
import type { Leader } from './directory-options.js';

const queried: Leader = { id: 'r3', url: 'http://r3.invalid', term: 1 };
const successor: Leader = { id: 'r2', url: 'http://r2.invalid', term: 2 };

describe('runAttempt, when its call to the leader gets no response,', () => {
  it.each([
    ['before lateAfterMs has passed', 50],
    ['after lateAfterMs has passed', 150],
  ])(
    'rejects with AttemptTimeoutError ahead of its deadline once a new leader is known (the leader changes %s)',
    async (_, successionAt) => {
      const clock = new ManualClock(0);
      const leader$ = new BehaviorSubject<Leader | undefined>(queried);
      const attempt = runAttempt(() => new Promise(() => undefined), queried, {
        clock,
        deadline: 10_000,
        repeatAt: Infinity,
        onRepeat: () => undefined,
        lateAfterMs: 100,
        onLate: () => undefined,
        leader$,
        signal: undefined,
        number: 1,
        indeterminateBefore: false,
      });
      const ended = expect(attempt).rejects.toThrow(AttemptTimeoutError);

      await clock.advance(successionAt);
      leader$.next(successor);
      await clock.advance(100);

      await ended;
      expect(leader$.observed).toBe(false);
    },
  );

  it('repeats the call on a new connection, because the other open ones may be dead too', async () => {
    const clock = new ManualClock(0);
    const outcome = runAttempt(
      (_, { isRepeat }) => new Promise((resolve) => isRepeat && resolve('response')),
      queried,
      {
        clock,
        deadline: 5000,
        repeatAt: 2500,
        onRepeat: () => undefined,
        lateAfterMs: 0,
        onLate: () => undefined,
        leader$: new BehaviorSubject<Leader | undefined>(queried),
        signal: undefined,
        number: 1,
        indeterminateBefore: false,
      },
    ).catch((error: unknown) => error);

    await clock.advance(5000);

    expect(await outcome).toBe('response');
  });
});

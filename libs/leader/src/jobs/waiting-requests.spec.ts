import { expect, it } from '@jest/globals';
import { ManualClock } from '../testing/manual-clock.js';
import { WaitingRequests } from './waiting-requests.js';

it('the count of waiting requests is unknown while the server hangs, and further calls add no query', async () => {
  const clock = new ManualClock();
  let queries = 0;
  const waiting = new WaitingRequests({ waitingCount: () => new Promise(() => void queries++) }, clock);

  const first = waiting.count();
  await clock.advance(1000);
  const second = waiting.count();
  await clock.advance(1000);

  expect([await first, await second, queries]).toEqual([undefined, undefined, 1]);
});

it('the count of waiting requests is unknown if the query fails, and the next call queries again', async () => {
  let queries = 0;
  const waitingCount = (): Promise<number> =>
    queries++ === 0 ? Promise.reject(new Error('down')) : Promise.resolve(7);
  const waiting = new WaitingRequests({ waitingCount }, new ManualClock());

  expect([await waiting.count(), await waiting.count()]).toEqual([undefined, 7]);
});

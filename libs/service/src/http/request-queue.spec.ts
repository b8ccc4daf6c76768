import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';

import { acceptBacklog, RequestQueue, startsPerTurnMax } from './request-queue.js';

describe('RequestQueue', () => {
  it('starts a burst in the order of arrival, with a limit for each turn', async () => {
    const queue = new RequestQueue();
    const numbers = [...Array(startsPerTurnMax + 1).keys()];
    const started: number[] = [];

    for (const number of numbers) queue.add(() => started.push(number));

    await nextTurn();
    expect(started).toEqual(numbers.slice(0, -1));
    await nextTurn();
    expect(started).toEqual(numbers);
  });

  it('starts a request after one backlog of connections, even if every turn accepts another', async () => {
    const queue = new RequestQueue();
    let isStarted = false;
    let acceptedCount = 0;

    queue.add(() => (isStarted = true));
    for (; !isStarted && acceptedCount < 2 * acceptBacklog; acceptedCount++) {
      queue.noteConnection();
      await nextTurn();
    }

    expect(acceptedCount).toBe(acceptBacklog);
  });

  it('starts each request in the async context of its arrival', async () => {
    const queue = new RequestQueue();
    const storage = new AsyncLocalStorage<string>();
    const seen: unknown[] = [];

    for (const name of ['a', 'b']) storage.run(name, () => queue.add(() => seen.push(storage.getStore())));
    await nextTurn();

    expect(seen).toEqual(['a', 'b']);
  });
});

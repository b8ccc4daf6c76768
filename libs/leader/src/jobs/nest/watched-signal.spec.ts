import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { WatchedSignal } from './watched-signal.js';

it.each<[string, (signal: AbortSignal) => unknown]>([
  ['aborted', (signal) => signal.aborted],
  ['throwIfAborted', (signal) => signal.throwIfAborted()],
  ['onabort', (signal) => (signal.onabort = () => undefined)],
  ['once', (signal) => once(signal, 'abort')],
  ['a timer', (signal) => setTimeout(60_000, undefined, { signal })],
  ['AbortSignal.any', (signal) => AbortSignal.any([signal])],
  ['a Request', (signal) => new Request('http://localhost', { signal })],
])('WatchedSignal detects that a job has used its AbortSignal through %s', async (_, use) => {
  const watched = new WatchedSignal();

  const work = use(watched.handOut());
  watched.abort();
  await Promise.allSettled([work]);

  expect([watched.isUsed, watched.handOut().aborted, watched.handOut() instanceof AbortSignal]).toEqual([
    true,
    true,
    true,
  ]);
});

it('WatchedSignal, which records whether a job uses its AbortSignal, does not count aborting the signal as a use', () => {
  const watched = new WatchedSignal();

  watched.abort();

  expect(watched.isUsed).toBe(false);
});

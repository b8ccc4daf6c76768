import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { inspect } from 'node:util';
import { expect, it } from '@jest/globals';
import { WatchedSignal } from './watched-signal.js';

it.each<[string, (signal: AbortSignal) => unknown]>([
  ['aborted', (signal) => signal.aborted],
  ['throwIfAborted', (signal) => signal.throwIfAborted()],
  ['onabort', (signal) => (signal.onabort = () => undefined)],
  ['once', (signal) => once(signal, 'abort')],
  ['a timer', (signal) => setTimeout(60_000, undefined, { signal })],
  ['AbortSignal.any', (signal) => AbortSignal.any([signal])],
  ['EventTarget', (signal) => EventTarget.prototype.addEventListener.call(signal, 'abort', () => undefined)],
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

it('WatchedSignal detects a signal that is combined with another after it was aborted', () => {
  const watched = new WatchedSignal();
  watched.abort('deposed');

  expect(AbortSignal.any([watched.handOut()]).reason).toBe('deposed');
  expect(watched.isUsed).toBe(true);
});

it('WatchedSignal does not count copying or logging the signal as a use', () => {
  const watched = new WatchedSignal();

  inspect([watched.handOut(), { ...watched.handOut() }, JSON.stringify(watched.handOut())]);

  expect(watched.isUsed).toBe(false);
});

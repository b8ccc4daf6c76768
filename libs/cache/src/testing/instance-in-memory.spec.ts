import { expect, it } from '@jest/globals';

import type { InstanceGroup } from '../instances/instance-group.js';
import { createInstanceInMemory } from './instance-in-memory.js';
import { ManualScheduler } from './manual-scheduler.js';

it('createInstanceInMemory returns an instance that handles calls through the deprecated answer and answerPeer', async () => {
  const time = new ManualScheduler();
  const group = (isSelf: boolean): InstanceGroup => ({
    leader: () => ({ term: 1, isSelf }),
    proveLeadership: () => Promise.resolve(1),
    call: (term, call) => leader.instance.answer(term, call),
    hangUp: () => undefined,
  });
  const leader = createInstanceInMemory(group(true), time);
  const follower = createInstanceInMemory(group(false), time);
  await time.advance(100);

  await follower.cache.wrap('toys/tux', () => 10);

  expect(follower.cache.get('toys/tux')).toBe(10);
  expect(follower.instance.answerPeer({ kind: 'drop', session: 'of another process', keys: [] })).toBe(false);
  for (const { instance } of [leader, follower]) instance.stop();
});

import { expect, it } from '@jest/globals';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { InMemoryNetwork } from '../../testing/in-memory-network.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { HostedGroup } from './hosted-group.js';

it('a group reports an unexpected response to the deprecated memberRefuses of its observer', async () => {
  const clock = new ManualClock();
  const group = new HostedGroup({
    name: 'main',
    nodeId: 'a',
    members: [{ id: 'a', url: 'http://a.invalid', priority: 1 }],
    dataDir: 'memory',
    auth: 'none',
    clock,
    logStore: new MemoryLogStore(),
    transport: new InMemoryNetwork(clock).transport('a'),
  });
  const reported: unknown[] = [];
  await group.start({
    stateMachine: { apply: () => 1, snapshot: () => 0, restore: () => undefined },
    hooks: { elected: async () => undefined, deposed: async () => undefined },
    observer: { memberRefuses: (rejection) => reported.push(rejection) },
    onFatal: (error) => reported.push(error),
  });

  group.refusals.refused({ member: 'b', url: 'http://b.invalid', status: 404, response: 'Not Found' });
  await group.stop();

  expect(reported).toMatchObject([{ member: 'b', url: 'http://b.invalid', status: 404, answer: 'Not Found' }]);
});

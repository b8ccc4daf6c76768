import { expect, it } from '@jest/globals';
import type { HostedGroup } from '@quorumkit/leader';
import { InMemoryCluster, ManualClock } from '@quorumkit/leader/testing';

it('a program that uses the members of `replica` from release 0.3.0 compiles and runs', async () => {
  const clock = new ManualClock();
  const cluster = new InMemoryCluster({
    clock,
    stateMachine: () => ({ apply: () => undefined, snapshot: () => 0, restore: () => undefined }),
  });
  await cluster.start();
  try {
    await clock.until(() => cluster.leader !== undefined, 'a leader');
    const replica: HostedGroup['replica'] = cluster.leader?.replica;

    expect(await replica?.unfitReason({ fresh: true })).toBeUndefined();
    expect(replica?.state.jobs.jobs.size).toBe(0);
    expect(replica?.applier.appliedIndex).toBeGreaterThan(0);
    expect([replica?.ports.store, replica?.ports.transport, replica?.ports.bootId]).not.toContain(undefined);
  } finally {
    await cluster.stop();
  }
});

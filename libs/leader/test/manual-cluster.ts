import { expect } from '@jest/globals';
import type { StateMachine } from '../src/group/replicated-log/state-machine.js';
import type { ClusterMember, InMemoryCluster } from '../src/testing/in-memory-cluster.js';
import type { ManualClock } from '../src/testing/manual-clock.js';
import { afterTest } from './after-test.js';

/** Advances the clock until the promise has settled. */
export async function outcome<T>(clock: ManualClock, promise: Promise<T>): Promise<T> {
  let settled = false;
  const done = (): void => void (settled = true);
  promise.then(done, done);
  await clock.until(() => settled, 'the promise to settle');
  return promise;
}

/** Advances the clock until the cluster has a serving leader. */
export async function leaderOf<M extends StateMachine>(
  clock: ManualClock,
  cluster: InMemoryCluster<M>,
): Promise<ClusterMember<M>> {
  await clock.until(() => cluster.leader !== undefined, 'a serving leader');
  return cluster.leader as ClusterMember<M>;
}

/** Stops the cluster when the current test ends, and fails the test if a member has reported a fatal error. */
export function stopAfterTest<M extends StateMachine>(cluster: InMemoryCluster<M>): void {
  afterTest(async () => {
    await cluster.stop();
    expect(cluster.fatalErrors).toEqual([]);
  });
}

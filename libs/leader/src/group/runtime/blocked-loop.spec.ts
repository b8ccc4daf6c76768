import { afterEach, describe, expect, it } from '@jest/globals';
import { until } from '@toystore/harness';
import { Notes } from '../../../test/state-machines/notes.js';
import { InMemoryCluster } from '../../testing/in-memory-cluster.js';
import { SystemClock } from '../../primitives/clock.js';

let cluster: InMemoryCluster<Notes> | undefined;

afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

/** Blocks the event loop, like a long synchronous computation or a suspended process. */
function block(ms: number): void {
  for (const end = performance.now() + ms; performance.now() < end;);
}

describe('an event loop that is blocked for longer than the lease', () => {
  it('makes the very next isLeader() call return false, before any timer has run (real clock)', async () => {
    cluster = new InMemoryCluster<Notes>({ stateMachine: () => new Notes(), clock: new SystemClock() });
    await cluster.start();
    const led = (): boolean => cluster?.leader?.election.isLeader() === true;
    await until('a leader', led);
    const { election } = cluster.leader as NonNullable<typeof cluster.leader>;

    block(600);
    const results = [election.isLeader(), election.state().role];

    // The role is still `leader`, because the replica has processed no event since the event loop was blocked.
    expect(results).toEqual([false, 'leader']);
    await until('a leader again', led);
  }, 60_000);
});

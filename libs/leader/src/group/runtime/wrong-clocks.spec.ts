import { describe, expect, it } from '@jest/globals';
import type { CommittedEntry, StateMachine } from '../replicated-log/state-machine.js';
import { type ClusterMember, InMemoryCluster } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { leaderOf, outcome, stopAfterTest } from '../../../test/manual-cluster.js';

const hour = 3_600_000;

/** Counts the commands, and records the timestamp of each one's log entry. */
class Counter implements StateMachine<number, number> {
  times: number[] = [];

  apply({ time }: CommittedEntry<number>): number {
    return this.times.push(time);
  }

  snapshot(): unknown {
    return this.times;
  }

  restore(snapshot: unknown): void {
    this.times = snapshot as number[];
  }
}

type Cluster = InMemoryCluster<Counter>;
type Member = ClusterMember<Counter>;
let cluster: Cluster;

async function setUp(
  options: { readonly snapshotEveryEntries?: number } = {},
): Promise<{ readonly clock: ManualClock; readonly leader: Member }> {
  const clock = new ManualClock(1000);
  cluster = new InMemoryCluster({ stateMachine: () => new Counter(), clock, limits: options });
  stopAfterTest(cluster);
  await cluster.start();
  return { clock, leader: await leaderOf(clock, cluster) };
}

const write = (clock: ManualClock, { log }: Member, key: string): ReturnType<Member['log']['propose']> =>
  outcome(clock, log.propose(1, { key }));

describe('a wrong wall clock', () => {
  it('that is off by 25 hours does not make a retry with the same idempotency key apply twice, under any leader', async () => {
    const { clock, leader } = await setUp();
    await write(clock, leader, 'k');

    clock.epochOffsetMs += 25 * hour;
    await write(clock, leader, 'other');
    const retried = await write(clock, leader, 'k');
    await cluster.crash(leader.id);
    const next = await leaderOf(clock, cluster);
    await write(clock, next, 'another');
    const retriedThere = await write(clock, next, 'k');

    expect([retried, retriedThere]).toEqual([
      expect.objectContaining({ replayed: true, result: 1 }),
      expect.objectContaining({ replayed: true, result: 1 }),
    ]);
    expect(next.stateMachine.times).toHaveLength(3);
  });

  it('that is 48 hours ahead and then corrected does not stop the timestamps of log entries from advancing', async () => {
    const { clock, leader } = await setUp();
    clock.epochOffsetMs += 48 * hour;
    await write(clock, leader, 'k');

    clock.epochOffsetMs -= 48 * hour;
    await clock.advance(60_000);
    await write(clock, leader, 'later');

    const [first, second] = leader.stateMachine.times as [number, number];
    expect(second - first).toBeGreaterThanOrEqual(57_000);
    expect(second - first).toBeLessThanOrEqual(61_000);
  });

  it('that jumps forward suspends the leader’s lease until the next quorum contact, and no jump extends the lease', async () => {
    const { clock, leader } = await setUp();
    const { term } = leader.election.state();
    const believed: [atOnce: boolean, soon: boolean][] = [];
    for (const jump of [-hour, 25 * hour, -24 * hour]) {
      clock.epochOffsetMs += jump;
      const atOnce = leader.election.isLeader();
      await clock.advance(1000);
      believed.push([atOnce, leader.election.isLeader()]);
    }
    const after = leader.election.state().term;

    // The process is paused for a minute, while the wall clock is set back by a minute.
    clock.jump(60_000);
    clock.epochOffsetMs -= 60_000;
    const awake = leader.election.isLeader();

    expect(believed).toEqual([
      [true, true],
      [false, true],
      [true, true],
    ]);
    expect([after, awake]).toEqual([term, false]);
  });

  it('never makes the timestamps of log entries go backwards', async () => {
    const { clock, leader } = await setUp();
    await write(clock, leader, 'a');

    clock.epochOffsetMs -= hour;
    await write(clock, leader, 'b');

    const [first, second] = leader.stateMachine.times as [number, number];
    expect(second).toBeGreaterThanOrEqual(first);
  });

  it('does not make replicas disagree on the timestamps of commands, even replicas that start from a snapshot', async () => {
    const { clock, leader } = await setUp({ snapshotEveryEntries: 3 });
    for (const key of ['a', 'b', 'c', 'd']) {
      clock.epochOffsetMs += 5 * hour;
      await clock.advance(7);
      await write(clock, leader, key);
    }
    await cluster.crash('r1');
    await cluster.startMember('r1');
    await clock.advance(13);
    await write(clock, leader, 'e');
    await clock.advance(300);

    const times = cluster.members.map(({ stateMachine, log }) => [log.appliedIndex, ...stateMachine.times]);

    expect(times[1]).toEqual(times[0]);
    expect(times[2]).toEqual(times[0]);
    expect(times[0]).toHaveLength(6);
  });

  it('does not affect committed$, which emits each command with the same timestamp that the state machine received', async () => {
    const { clock, leader } = await setUp();
    for (const key of ['a', 'b', 'a', 'c']) {
      clock.epochOffsetMs -= hour;
      await clock.advance(100);
      await write(clock, leader, key);
    }
    const reported: number[] = [];

    leader.log.committed$({ from: 1 }).subscribe(({ time }) => reported.push(time));

    expect(reported).toEqual(leader.stateMachine.times);
    expect(reported).toHaveLength(3);
  });
});

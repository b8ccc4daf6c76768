import { describe, expect, it } from '@jest/globals';
import { MembershipRefusedError, NotLeaderError } from '../../primitives/errors/leader-errors.js';
import { Notes } from '../../../test/state-machines/notes.js';
import { type ClusterMember, InMemoryCluster, type InMemoryClusterOptions } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { leaderOf, outcome, stopAfterTest } from '../../../test/manual-cluster.js';

type Member = ClusterMember<Notes>;

async function setUp(options: Partial<InMemoryClusterOptions<Notes>> = {}) {
  const clock = new ManualClock(1000);
  const cluster = new InMemoryCluster<Notes>({ stateMachine: () => new Notes(), ...options, clock });
  stopAfterTest(cluster);
  await cluster.start();
  const leader = (): Promise<Member> => leaderOf(clock, cluster);
  const done = <T>(promise: Promise<T>): Promise<T> => outcome(clock, promise);
  const write = async (note: string): Promise<unknown> => done((await leader()).log.propose(note));
  /** Adds the next member as an operator would: it joins as a learner, catches up, and is promoted to a voter. */
  const grow = async (): Promise<Member> => {
    const newcomer = cluster.newcomer();
    await cluster.startMember(newcomer.id);
    await done((await leader()).membership.addLearner(newcomer));
    for (;;) {
      const promoted = await done(
        (await leader()).membership.promote(newcomer.id).then(
          () => true,
          (error: MembershipRefusedError) => (error.reason === 'notCaughtUp' ? false : Promise.reject(error)),
        ),
      );
      if (promoted) return newcomer;
      await clock.advance(100);
    }
  };
  await leader();
  await clock.advance(300);
  return { clock, cluster, leader, done, write, grow };
}

const shape = (member: Member): string =>
  member.membership
    .members()
    .map(({ id, kind }) => `${id} ${kind}`)
    .join(', ');

describe('Membership', () => {
  it('lists the initial members with their addresses', async () => {
    const { cluster } = await setUp();

    expect(cluster.member('r1').membership.members()).toEqual(
      ['r1', 'r2', 'r3'].map((id, position) => ({
        id,
        url: `http://${id}.invalid`,
        priority: position + 1,
        kind: 'voter',
      })),
    );
  });

  it('adds a member that fetches the log, votes, and can lead like any other member', async () => {
    const { clock, cluster, done, write, grow, leader } = await setUp();
    await write('a');

    const newcomer = await grow();
    await done((await leader()).election.transferLeadership(newcomer.id));
    await clock.until(() => cluster.leader?.id === newcomer.id, 'r4 to lead');
    await write('b');
    await clock.advance(300);

    for (const member of cluster.members) {
      expect(member.stateMachine.notes).toEqual(['a', 'b']);
      expect(shape(member)).toBe('r1 voter, r2 voter, r3 voter, r4 voter');
      expect(member.election.state().leaderUrl).toBe('http://r4.invalid');
    }
  });

  it('preserves the membership when all members restart, even after a snapshot has replaced the log', async () => {
    const { clock, cluster, write, grow } = await setUp({
      limits: { snapshotEveryEntries: 5 },
      tuning: { trailingEntries: 0 },
    });
    await grow();
    for (let count = 0; count < 30; count++) await write(`n${count}`);
    await clock.advance(300);

    for (const id of cluster.ids) await cluster.crash(id);
    await cluster.start();
    await write('again');
    await clock.advance(500);

    for (const member of cluster.members) {
      expect(shape(member)).toBe('r1 voter, r2 voter, r3 voter, r4 voter');
      expect(member.stateMachine.notes).toHaveLength(31);
    }
  });

  it('does not count a learner towards the majority', async () => {
    const { clock, cluster, done, write, leader } = await setUp();
    const newcomer = cluster.newcomer();
    await cluster.startMember(newcomer.id);
    await done((await leader()).membership.addLearner(newcomer));
    await cluster.crash('r1');
    await cluster.crash('r2');
    await clock.advance(5000);

    expect(cluster.leader).toBeUndefined();
    await cluster.startMember('r1');
    await write('a');
    await clock.advance(500);
    expect(newcomer.stateMachine.notes).toEqual(['a']);
    expect(newcomer.election.state().role).toBe('learner');
  });

  it('removes a member, and lets the leader remove itself so that another member leads without its vote', async () => {
    const { clock, cluster, done, write, leader } = await setUp();
    const first = await leader();
    await done(first.membership.remove('r1'));
    await cluster.crash('r1');

    await done(first.membership.remove(first.id));
    await clock.until(() => cluster.leader?.id === 'r2', 'r2 to lead alone');
    await cluster.crash(first.id);
    await write('a');

    expect(shape(cluster.member('r2'))).toBe('r2 voter');
  });

  it('replaces a member with a new member under another id while the group keeps working', async () => {
    const { cluster, done, write, grow, leader } = await setUp();
    await cluster.crash('r1');
    const newcomer = await grow();

    await done((await leader()).membership.remove('r1'));
    await cluster.crash('r3');
    await write('a');

    expect(shape(cluster.leader as Member)).toBe('r2 voter, r3 voter, r4 voter');
    expect(newcomer.isRunning).toBe(true);
  });

  it('rejects impossible changes with a reason, and changes nothing', async () => {
    const { cluster, leader, done } = await setUp();
    const first = await leader();
    const rejected: [Promise<void>, RegExp][] = [
      [first.membership.promote('r1'), /r1 is already a voter/],
      [first.membership.promote('r9'), /r9 is not a member/],
      [first.membership.addLearner({ id: 'r1', url: 'http://r1', priority: 1 }), /r1 is already a member/],
      [first.membership.addLearner({ id: 'r 4', url: 'nowhere', priority: -1 }), /id: .*url: .*|priority: .*/],
    ];

    for (const [change, why] of rejected) {
      await expect(done(change)).rejects.toThrow(MembershipRefusedError);
      await expect(change).rejects.toThrow(why);
      await expect(change).rejects.toMatchObject({ reason: 'impossible', definite: true });
    }
    await expect(cluster.member('r1').membership.remove('r2')).rejects.toThrow(NotLeaderError);
    expect(shape(first)).toBe('r1 voter, r2 voter, r3 voter');
  });

  it('changes one member at a time, and does not promote a learner that lags', async () => {
    const { cluster, leader, done } = await setUp();
    const first = await leader();
    const newcomer = cluster.newcomer();
    const adding = first.membership.addLearner(newcomer);

    await expect(first.membership.remove('r1')).rejects.toMatchObject({ reason: 'changePending' });
    await done(adding);
    await expect(first.membership.promote(newcomer.id)).rejects.toMatchObject({ reason: 'notCaughtUp' });
  });

  it('reports an unknown outcome if leadership is lost during a membership change', async () => {
    const { cluster, leader, done } = await setUp();
    const first = await leader();
    cluster.network.isolate(first.id, cluster.ids);

    await expect(done(first.membership.remove('r1'))).rejects.toMatchObject({ code: 'INDETERMINATE', definite: false });
  });
});

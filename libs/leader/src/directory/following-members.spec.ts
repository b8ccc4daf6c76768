import { describe, expect, it } from '@jest/globals';
import type { DirectoryEvent, Leader } from './directory-options.js';
import { LeaderDirectory } from './leader-directory.js';
import { ChangingGroup } from '../../test/directory/changing-group.js';
import { ClusterCalls } from '../../test/directory/cluster-calls.js';
import { afterTest } from '../../test/after-test.js';

async function withGroup(): Promise<ChangingGroup> {
  const group = await ChangingGroup.start();
  afterTest(() => group.cluster.stop());
  return group;
}

/** Creates a directory that is configured with `ids`, regardless of the group's current members. */
function directoryOf({ clock, cluster }: ChangingGroup, ids = ['r1', 'r2', 'r3'], heartbeatIntervalMs = 500) {
  const calls = new ClusterCalls(cluster, clock);
  const events: DirectoryEvent[] = [];
  const members = ids.map((id) => ({ id, url: `http://configured-${id}.invalid`, priority: Number(id.slice(1)) }));
  const trace = (event: DirectoryEvent): void => void events.push(event);
  const directory = new LeaderDirectory(
    { group: 'test', members, auth: 'none', heartbeatIntervalMs, trace },
    { clock, calls, random: () => 0.5 },
  );
  afterTest(() => directory.close());
  directory.start();
  return { directory, calls, events };
}

const votersOf = (directory: LeaderDirectory): string =>
  directory
    .members()
    .flatMap(({ id, kind }) => (kind === 'voter' ? [id] : []))
    .join(' ');

describe('LeaderDirectory, the client that finds the Raft leader or requests an election, when the membership changes,', () => {
  it('tracks membership changes even until none of the configured members is left', async () => {
    const group = await withGroup();
    const { directory } = directoryOf(group);
    await group.grow();
    await group.grow();
    await group.retire('r1');
    await group.retire('r2');
    await group.clock.until(() => votersOf(directory) === 'r3 r4 r5', 'the directory to know r3, r4 and r5');

    await group.grow();
    await group.retire('r3');
    await group.clock.advance(1000);
    const first = await group.done(directory.ensureLeader());
    await group.cluster.crash(first.id);
    directory.reportFailure(first, new Error('reset'));
    const next = await group.done(directory.ensureLeader());

    expect(votersOf(directory)).toBe('r4 r5 r6');
    expect(next.url).toBe(`http://${next.id}.invalid`);
    expect(next.term).toBeGreaterThan(first.term);
    expect(
      await group.done(directory.call(async ({ id }) => (await group.cluster.member(id).log.propose('a')).result)),
    ).toBe(1);
  });

  it('finds the leader without waiting to retry, even if only one of the members in its own configuration is still in the group', async () => {
    const group = await withGroup();
    await group.grow();
    await group.grow();
    await group.retire('r2');
    await group.retire('r3');

    const { directory, events } = directoryOf(group);
    const leader = await group.done(directory.ensureLeader());

    expect(leader.id).toBe(group.cluster.leader?.id);
    expect(events.filter(({ kind }) => kind === 'waiting')).toEqual([]);
    expect(directory.members().map(({ id, url }) => `${id} ${url}`)).toEqual([
      'r1 http://configured-r1.invalid',
      'r4 http://r4.invalid',
      'r5 http://r5.invalid',
    ]);
  });

  it('asks a newly added member with the highest priority to campaign after all members have restarted', async () => {
    const group = await withGroup();
    const { directory, calls } = directoryOf(group);
    const newcomer = await group.grow();
    await group.clock.until(() => votersOf(directory) === 'r1 r2 r3 r4', 'the directory to know r4');
    const leader = await group.done(directory.ensureLeader());

    for (const id of group.cluster.ids) await group.cluster.crash(id);
    directory.reportFailure(leader, new Error('connect ECONNREFUSED'));
    await group.cluster.start();
    const next = await group.done(directory.ensureLeader());

    expect([next.id, calls.nominations]).toEqual([newcomer, [newcomer]]);
  });

  it('uses the majority of the current voters: requests no election while only two of five are up', async () => {
    const group = await withGroup();
    const { directory, calls, events } = directoryOf(group);
    await group.grow();
    await group.grow();
    await group.clock.until(() => votersOf(directory) === 'r1 r2 r3 r4 r5', 'the directory to know all five');
    const leader = directory.current() as Leader;

    for (const id of ['r3', 'r4', 'r5']) await group.cluster.crash(id);
    directory.reportFailure(leader, new Error('connect ECONNREFUSED'));
    await group.clock.advance(5000);

    expect(calls.nominations).toEqual([]);
    expect(events.findLast(({ kind }) => kind === 'waiting')).toMatchObject({
      why: 'only 2 of the 3 required members respond',
    });
    await group.cluster.startMember('r4');
    expect(['r1', 'r2', 'r4']).toContain((await group.done(directory.ensureLeader())).id);
  });

  it('uses the majority of the current voters: one member is enough after the other two were removed', async () => {
    const group = await withGroup();
    const { directory } = directoryOf(group);
    await group.retire('r3');
    await group.retire('r2');
    await group.clock.until(() => votersOf(directory) === 'r1', 'the directory to know that r1 is alone');
    const leader = directory.current() as Leader;

    await group.cluster.crash('r1');
    directory.reportFailure(leader, new Error('reset'));
    await group.cluster.startMember('r1');
    const next = await group.done(directory.ensureLeader());

    expect(next.id).toBe('r1');
    expect(next.term).toBeGreaterThan(leader.term);
  });

  it('does not count learners toward the majority: two of three voters are enough while two learners are down', async () => {
    const group = await withGroup();
    const { directory } = directoryOf(group);
    for (const learner of [group.cluster.newcomer(), group.cluster.newcomer()])
      await group.change(({ membership }) => membership.addLearner(learner));
    await group.clock.until(() => directory.members().length === 5, 'the directory to know the learners');
    const leader = directory.current() as Leader;

    await group.cluster.crash(leader.id);
    directory.reportFailure(leader, new Error('connect ECONNREFUSED'));
    const next = await group.done(directory.ensureLeader());

    expect(next.id).not.toBe(leader.id);
    expect(votersOf(directory)).toBe('r1 r2 r3');
  });

  it('neither trusts a removed replica that is unaware of its removal, nor asks that replica to campaign', async () => {
    const group = await withGroup();
    const { directory, calls, events } = directoryOf(group);
    await group.done((await group.leader()).election.transferLeadership('r2').catch(() => undefined));
    await group.clock.until(() => group.cluster.leader?.id === 'r2', 'r2 to lead');
    // r3 has the highest priority. It is partitioned from the group, but the directory can still reach it.
    group.cluster.network.isolate('r3', group.cluster.ids);
    await group.change(({ membership }) => membership.remove('r3'));
    await group.clock.until(() => votersOf(directory) === 'r1 r2', 'the directory to know that r3 is out');
    const [learned, leader] = [directory.members(), directory.current() as Leader];

    await group.cluster.crash(leader.id);
    directory.reportFailure(leader, new Error('connect ECONNREFUSED'));
    await group.clock.advance(3000);

    expect(votersOf(directory)).toBe('r1 r2');
    expect(directory.members()).toBe(learned);
    expect(calls.nominations.filter((nominee) => nominee.startsWith('r3'))).toEqual([]);
    expect(events.findLast(({ kind }) => kind === 'waiting')).toMatchObject({
      why: 'only 1 of the 2 required members respond',
    });
    await group.cluster.startMember(leader.id);
    expect(['r1', 'r2']).toContain((await group.done(directory.ensureLeader())).id);
  });

  it('ignores a membership change that exists only in the log of a partitioned leader', async () => {
    const group = await withGroup();
    const { directory, events } = directoryOf(group);
    const first = await group.leader();
    await group.clock.until(() => directory.current() !== undefined, 'the directory to know it');
    const newcomer = group.cluster.newcomer();
    // Advance the commit index, so that this leader's member list looks newer than the one that the directory has.
    await group.done(first.log.propose('a'));
    group.cluster.network.isolate(first.id, group.cluster.ids);

    const adding = first.membership.addLearner(newcomer).catch((error: Error) => error);
    await group.clock.until(() => first.membership.members().length === 4, 'the change to be in its log');
    await group.clock.until(
      () => directory.current()?.id !== first.id && directory.current() !== undefined,
      'another leader',
    );
    await group.clock.advance(2000);

    expect(events.filter(({ kind }) => kind === 'membersLearned')).toEqual([]);
    expect(directory.members().map(({ id }) => id)).toEqual(['r1', 'r2', 'r3']);
    expect(await group.done(adding)).toBeInstanceOf(Error);
  });

  it('stops using a leader that has been removed', async () => {
    const group = await withGroup();
    const { directory } = directoryOf(group);
    const leader = await group.done(directory.ensureLeader());

    await group.change(({ membership }) => membership.remove(leader.id));
    await group.clock.until(
      () => directory.current() !== undefined && directory.current()?.id !== leader.id,
      'another leader',
    );

    expect(votersOf(directory).split(' ')).not.toContain(leader.id);
    expect(directory.current()?.id).toBe(group.cluster.leader?.id);
  });

  it('falls back to the configured members when all discovered members are down', async () => {
    const group = await withGroup();
    const { directory } = directoryOf(group, ['r1', 'r2', 'r3'], 0);
    for (let count = 0; count < 3; count++) await group.grow();
    await group.done(directory.checkLeader());
    for (const id of ['r1', 'r2', 'r3']) await group.retire(id);
    directory.reportFailure(directory.current() as Leader, new Error('reset'));
    await group.clock.until(() => votersOf(directory) === 'r4 r5 r6', 'the directory to know the second generation');
    // Replace r4 to r6 with r1 to r3 again. The `LeaderDirectory` sends no requests meanwhile, so it does not notice.
    for (const id of ['r1', 'r2', 'r3']) await group.join({ id, url: `http://${id}.invalid`, priority: 1 });
    for (const id of ['r4', 'r5', 'r6']) await group.retire(id);

    directory.reportFailure(directory.current() as Leader, new Error('connect ECONNREFUSED'));
    const leader = await group.done(directory.ensureLeader());

    expect(votersOf(directory)).toBe('r1 r2 r3');
    expect(leader.url).toBe(`http://configured-${leader.id}.invalid`);
  });

  it('uses the configured members as long as no member reports the membership', async () => {
    const group = await withGroup();
    const { directory, calls, events } = directoryOf(group);
    calls.reportsMembers = false;
    await group.grow();
    await group.clock.advance(2000);

    expect(votersOf(directory)).toBe('r1 r2 r3');
    expect(directory.current()?.id).toBe(group.cluster.leader?.id);
    expect(events.filter(({ kind }) => kind === 'membersLearned')).toEqual([]);
  });

  it('emits one trace event for each change of the members or of their voter or learner status', async () => {
    const group = await withGroup();
    const { events } = directoryOf(group);
    await group.clock.advance(1000);
    await group.grow();
    await group.clock.advance(5000);

    const learned = events.flatMap((event) =>
      event.kind === 'membersLearned' ? [event.members.map(({ id, kind }) => `${id} ${kind}`).join(', ')] : [],
    );
    expect(learned.at(-1)).toBe('r1 voter, r2 voter, r3 voter, r4 voter');
    expect(new Set(learned).size).toBe(learned.length);
  });
});

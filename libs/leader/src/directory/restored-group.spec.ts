import { describe, expect, it } from '@jest/globals';
import { afterTest } from '../../test/after-test.js';
import { ManualClock } from '../testing/manual-clock.js';
import type { MemberCalls } from '../wire/calls/member-calls.js';
import { parseMemberStatus } from '../wire/calls/member-status.js';
import { LeaderDirectory } from './leader-directory.js';

const urlOf = (id: string): string => `http://${id}.invalid`;
const members = ['a', 'b', 'c'].map((id) => ({ id, url: urlOf(id), priority: 1 }));

/** Starts a directory that has adopted a leader in term 9. The first of the running members leads. */
async function setUp({ sharesLog = true, hasList = true }) {
  const clock = new ManualClock(1000);
  const group = { running: ['a', 'b', 'c'], term: 9, groupId: 'old', leaderContactAgeMs: 0 };
  const calls: MemberCalls = {
    status: async ({ url }) => {
      const id = group.running.find((each) => urlOf(each) === url);
      const [first = ''] = group.running;
      const fields = {
        ...group,
        id,
        sharesLog,
        lastLogIndex: 1,
        lastLogTerm: 1,
        leader: { id: first, url: urlOf(first) },
      };
      const status = id && parseMemberStatus(id, { ...fields, role: id === first ? 'leader' : 'follower' });
      return status ? { kind: 'status', status } : { kind: 'gone', why: 'connect ECONNREFUSED' };
    },
    nominate: async () => ({ kind: 'accepted' }),
    hint: async () => undefined,
    close: async () => undefined,
  };
  const targets = hasList ? { members } : { addresses: members.map(({ url }) => url) };
  const directory = new LeaderDirectory(
    { group: 'test', auth: 'none', heartbeatIntervalMs: 100, ...targets },
    { clock, calls },
  );
  afterTest(() => directory.close());
  directory.start();
  await clock.until(() => directory.current()?.term === 9, 'the first leader');
  return { clock, group, directory };
}

describe('a LeaderDirectory that finds a leader of an earlier term', () => {
  it.each([
    ['its database was restored', {}, {}],
    ['its database was restored, and it has no member list', { hasList: false }, {}],
    ['it was imported on embedded Raft', { sharesLog: false }, { groupId: 'new', running: ['c', 'b'] }],
    ['it was imported on a server, and one member runs', {}, { groupId: 'new', running: ['c'] }],
  ])('follows the group after %s', async (_, options, restored) => {
    const { clock, group, directory } = await setUp(options);

    Object.assign(group, { term: 2, ...restored });
    await clock.advance(4000);

    expect(directory.current()).toMatchObject({ id: group.running[0], term: 2 });
  });

  it.each([{ hasList: true }, { hasList: false }])(
    'ignores a deposed leader whose lease runs out (%j)',
    async (options) => {
      const { clock, group, directory } = await setUp(options);

      Object.assign(group, { term: 8, running: ['b'] });
      await clock.advance(1500);
      group.leaderContactAgeMs = 500;
      await clock.advance(10_000);

      expect(directory.current()).toBeUndefined();
    },
  );

  it('ignores a leader without a majority, however long it claims to lead', async () => {
    const { clock, group, directory } = await setUp({ sharesLog: false });

    Object.assign(group, { term: 8, running: ['b'] });
    await clock.advance(10_000);

    expect(directory.current()).toBeUndefined();
  });
});

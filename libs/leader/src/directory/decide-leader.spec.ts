import { describe, expect, it } from '@jest/globals';
import { type LeaderDecision, decideLeader } from './decide-leader.js';
import { type MemberReply, parseMemberStatus } from '../wire/calls/member-status.js';

const voters = [1, 2, 3].map((priority) => ({ id: `r${priority}`, priority }));

/**
 * Builds a reply from a string such as `leader 5 3`, which gives the role, term and last index. Further words set the
 * other fields.
 */
function replyOf(id: string, text: string): MemberReply {
  const [role = '', term = '0', index = '0', ...more] = text.split(' ');
  const option = (name: string): string | undefined =>
    more.find((word) => word.startsWith(`${name}=`))?.slice(name.length + 1);
  const follows = role === 'leader' ? id : option('follows');
  return {
    kind: 'status',
    status: {
      id,
      role,
      term: Number(term),
      leader: follows,
      inOffice: role === 'leader' && !more.includes('entering'),
      lastLogIndex: Number(index),
      lastLogTerm: Number(option('logTerm') ?? 1),
      history: 'some',
      leaderContactAgeMs: Number(option('heard') ?? (follows === undefined ? Infinity : 50)),
      configuration: null,
      ...(more.includes('server') && { sharesLog: true }),
      ...(more.includes('away') && { obstacle: { kind: 'logServer', why: 'it is away' } }),
    },
  };
}

const gone: MemberReply = { kind: 'gone', why: 'refused' };
const silent: MemberReply = { kind: 'silent', why: 'timeout' };

/** The reply of each member, by id. A string is short for the status that `replyOf` builds from it. */
type Replies = Record<string, MemberReply | string>;

function decide(replies: Replies, newestTerm = 0, among = voters): LeaderDecision {
  const built = Object.entries(replies).map(
    ([id, reply]) => [id, typeof reply === 'string' ? replyOf(id, reply) : reply] as const,
  );
  return decideLeader({ voters: among, replies: new Map(built), newestTerm, leaderAliveMs: 200 });
}

describe("decideLeader, which finds a group's leader from its members' status replies,", () => {
  const adopted: [string, Replies, string, number, string[]][] = [
    [
      'all members follow it',
      { r1: 'follower 4 9 follows=r3', r2: 'follower 4 9 follows=r3', r3: 'leader 4 9' },
      'r3',
      4,
      [],
    ],
    [
      'a majority follows it and one member is down',
      { r1: gone, r2: 'follower 4 9 follows=r3', r3: 'leader 4 9' },
      'r3',
      4,
      [],
    ],
    [
      'a majority follows it and one member has not responded yet',
      { r2: 'follower 4 9 follows=r3', r3: 'leader 4 9' },
      'r3',
      4,
      [],
    ],
    [
      'one member does not know the leader yet',
      { r1: 'follower 3 9', r2: 'follower 4 9 follows=r3', r3: 'leader 4 9' },
      'r3',
      4,
      ['r1'],
    ],
    [
      'the previous leader still claims to lead in an older term',
      { r1: 'follower 5 9 follows=r2', r2: 'leader 5 9', r3: 'leader 4 9' },
      'r2',
      5,
      ['r3'],
    ],
  ];
  it.each(adopted)('accepts the reported leader when %s', (_, replies, leader, term, unaware) => {
    expect(decide(replies)).toEqual({ kind: 'adopt', leader, term, unaware });
  });

  const nominated: [string, Replies, string[]][] = [
    [
      'all members have just started',
      { r1: 'follower 0 0', r2: 'follower 0 0', r3: 'follower 0 0' },
      ['r3', 'r2', 'r1'],
    ],
    ['the highest-priority member is down', { r1: 'follower 4 9', r2: 'follower 4 9', r3: gone }, ['r2', 'r1']],
    [
      'the highest-priority member has an empty log',
      { r1: 'follower 4 9', r2: 'follower 4 9', r3: 'follower 0 0 logTerm=0' },
      ['r2', 'r1'],
    ],
    ['one of two responding members has the longer log', { r1: 'follower 4 9', r2: 'follower 4 8', r3: gone }, ['r1']],
    [
      'the second longest log can win with the vote of the shortest',
      { r1: 'follower 4 7', r2: 'follower 4 8', r3: 'follower 4 9' },
      ['r3', 'r2'],
    ],
    [
      'a later term outweighs a longer log',
      { r1: 'follower 4 5 logTerm=4', r2: 'follower 4 9 logTerm=3', r3: gone },
      ['r1'],
    ],
    [
      'the leader hangs and the followers miss its heartbeats',
      { r1: 'follower 4 9 follows=r3 heard=300', r2: 'follower 4 9 follows=r3 heard=250', r3: silent },
      ['r2', 'r1'],
    ],
    [
      'the highest-priority member still considers itself a learner',
      { r1: 'follower 4 9', r2: 'follower 4 9', r3: 'learner 4 9' },
      ['r2', 'r1'],
    ],
    [
      'a leader has lost its quorum',
      { r1: 'follower 4 9', r2: 'follower 4 9', r3: 'leader 4 9 heard=700' },
      ['r3', 'r2', 'r1'],
    ],
  ];
  it.each(nominated)(
    'nominates the members that could win an election, highest priority first, if there is no working leader: %s',
    (_, replies, candidates) => {
      expect(decide(replies)).toMatchObject({ kind: 'nominate', candidates });
    },
  );

  const waited: [string, Replies, number, RegExp][] = [
    [
      'only a minority responds',
      { r1: 'follower 4 9', r2: gone, r3: silent },
      0,
      /1 of the 2 required members respond/,
    ],
    [
      'a member claims to lead but no follower confirms it',
      { r3: 'leader 4 9', r2: silent, r1: silent },
      0,
      /1 of the 2 required members follow/,
    ],
    [
      'the followers are in contact with a leader that does not respond to the directory',
      { r1: 'follower 4 9 follows=r3', r2: 'follower 4 9 follows=r3', r3: silent },
      0,
      /only 0 of the 2/,
    ],
    ['a member is already campaigning', { r1: 'follower 4 9', r2: 'candidate 5 9', r3: gone }, 0, /r2 is campaigning/],
    [
      'the new leader does not serve yet',
      { r1: 'follower 4 9 follows=r3', r2: 'follower 4 9 follows=r3', r3: 'leader 4 9 entering' },
      0,
      /is not serving yet/,
    ],
    [
      'replicas are stopping',
      { r1: 'stopped 0 0', r2: 'stopped 0 0', r3: 'follower 4 9' },
      0,
      /1 of the 2 required members respond/,
    ],
    ['no member responds', {}, 0, /0 of the 2/],
  ];
  it.each(waited)('neither accepts a leader nor requests an election while %s', (_, replies, newestTerm, why) => {
    expect(decide(replies, newestTerm)).toMatchObject({ kind: 'wait', why: expect.stringMatching(why) });
  });

  it('never goes back to a leader of an older term', () => {
    const old = { r1: 'follower 4 9 follows=r3', r2: 'follower 4 9 follows=r3', r3: 'leader 4 9' };

    expect(decide(old, 5).kind).toBe('wait');
  });

  describe('counts only voters towards a majority', () => {
    const five = ['r1', 'r2', 'r3', 'r4', 'r5'].map((id, position) => ({ id, priority: position + 1 }));
    const decideFor = (ids: readonly string[], replies: Replies): LeaderDecision =>
      decide(
        replies,
        0,
        five.filter(({ id }) => ids.includes(id)),
      );

    it('and does not nominate a non-voter for election, even if it has the highest priority and the longest log', () => {
      const replies = { r1: 'follower 4 9', r2: 'follower 4 9', r5: 'follower 6 12 logTerm=6' };

      expect(decideFor(['r1', 'r2', 'r3'], replies)).toEqual({
        kind: 'nominate',
        candidates: ['r2', 'r1'],
        observedTerm: 4,
        reachable: ['r1', 'r2'],
      });
    });

    it('and does not accept a non-voter that claims to be the leader, even if former members follow it', () => {
      const replies = {
        r1: 'leader 4 9',
        r2: 'follower 4 9 follows=r1',
        r3: 'follower 4 9 follows=r1',
        r4: 'follower 4 9',
      };

      expect(decideFor(['r3', 'r4', 'r5'], replies)).toMatchObject({ kind: 'wait' });
    });

    const majorities: [string, string, string[], string[], string][] = [
      ['does not accept a leader until', 'three of five', ['r1', 'r2', 'r3', 'r4', 'r5'], ['r1', 'r2'], 'wait'],
      ['accepts a leader when', 'three of five', ['r1', 'r2', 'r3', 'r4', 'r5'], ['r1', 'r2', 'r5'], 'adopt'],
      ['accepts a leader when', 'two of two', ['r1', 'r2'], ['r1', 'r2'], 'adopt'],
      ['does not accept a leader until', 'two of two', ['r1', 'r2'], ['r1', 'r3', 'r4'], 'wait'],
      ['accepts a leader when', 'one of one', ['r1'], ['r1'], 'adopt'],
    ];
    it.each(majorities)('and %s %s voters follow that leader', (_, _majority, voting, responding, kind) => {
      const replies = Object.fromEntries(
        responding.map((id) => [id, id === 'r1' ? 'leader 4 9' : 'follower 4 9 follows=r1']),
      );

      expect(decideFor(voting, replies).kind).toBe(kind);
    });
  });

  describe('when PostgreSQL or etcd stores the log', () => {
    it('requests no election while the log server is unreachable', () => {
      const left = 'follower 4 9 server away';

      expect(decide({ r1: gone, r2: 'follower 4 9 server', r3: left })).toMatchObject({
        kind: 'nominate',
      });
      expect(decide({ r1: gone, r2: silent, r3: left })).toMatchObject({
        kind: 'wait',
        why: expect.stringContaining('the log server is unreachable') as unknown,
      });
    });

    it('accepts a leader that is the only remaining member', () => {
      expect(decide({ r1: gone, r2: silent, r3: 'leader 4 9 server' })).toMatchObject({
        kind: 'adopt',
        leader: 'r3',
      });
    });

    it('nominates a sole surviving member for election without a majority, but nominates none while any member is in contact with a leader', () => {
      const left = 'follower 4 9 server';

      expect(decide({ r1: gone, r2: gone, r3: left })).toMatchObject({ kind: 'nominate', candidates: ['r3'] });
      expect(decide({ r1: gone, r2: 'follower 4 9 follows=r1 server', r3: left })).toMatchObject({
        kind: 'wait',
      });
    });
  });

  it('includes the newest term that any member has seen in its request to start an election', () => {
    expect(decide({ r1: 'follower 7 9', r2: 'follower 4 9' }, 2)).toMatchObject({
      observedTerm: 7,
    });
  });
});

describe('parseMemberStatus', () => {
  const status = {
    id: 'r1',
    term: 3,
    role: 'follower',
    leader: { id: 'r2', url: 'x' },
    lastLogIndex: 5,
    lastLogTerm: 2,
    history: 'some',
    leaderContactAgeMs: 7,
    inOffice: false,
  };

  it('parses the fields of a status response that are needed to find the leader', () => {
    expect(parseMemberStatus('r1', status)).toEqual({
      id: 'r1',
      term: 3,
      role: 'follower',
      leader: 'r2',
      inOffice: false,
      lastLogIndex: 5,
      lastLogTerm: 2,
      history: 'some',
      leaderContactAgeMs: 7,
      configuration: null,
    });
  });

  it('parses the member list in a status response', () => {
    const members = [{ id: 'r4', url: 'http://r4:81/', priority: 4, kind: 'voter' }];

    expect(parseMemberStatus('r1', { ...status, configuration: { asOfIndex: 12, members } })?.configuration).toEqual({
      asOfIndex: 12,
      members: [{ ...members[0], url: 'http://r4:81' }],
    });
  });

  it('reports an invalid member list, and still parses the rest of the status response', () => {
    const members = [{ id: 'r4', url: 'file:///etc/passwd', priority: 4, kind: 'voter' }];

    expect(parseMemberStatus('r1', { ...status, configuration: { asOfIndex: 12, members } })).toMatchObject({
      term: 3,
      configuration: null,
      configurationProblem: expect.stringContaining('members[0].url'),
    });
  });

  const unusable: [string, unknown][] = [
    ['the status of another member', { ...status, id: 'r9' }],
    ['a negative term', { ...status, term: -1 }],
    ['no role', { ...status, role: undefined }],
    ['a fractional index', { ...status, lastLogIndex: 1.5 }],
    ['a string', 'status'],
    ['a null response', null],
  ];
  it.each(unusable)(
    'returns undefined for a response that is not a valid status of the queried member: %s',
    (_, json) => {
      expect(parseMemberStatus('r1', json)).toBeUndefined();
    },
  );
});

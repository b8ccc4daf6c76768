import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { until } from '@toystore/harness';
import { LeaderDirectory } from '../../directory/leader-directory.js';
import { HttpMemberCalls, type MemberCalls } from '../../wire/calls/member-calls.js';
import type { DirectoryEvent } from '../../directory/directory-options.js';
import { NominatedGroup, type NominatedMember } from '../../../test/http/nominated-group.js';

let group: NominatedGroup;
const closing: (() => Promise<void>)[] = [];

/** Starts a group and waits until n3 is the leader and has no more entries of its own to append. */
async function setUp(heartbeatIntervalMs: number): Promise<void> {
  group = await NominatedGroup.start({
    heartbeatIntervalMs,
    adapter: () => new FastifyAdapter({ forceCloseConnections: true }),
  });
  await group.member('n3').nominate(0, 'n3');
  await until('n3 to lead', () => group.leader()?.id === 'n3');
  await until('all to know the id of their group', () => group.members.every(({ groupId }) => groupId !== undefined));
}

afterEach(async () => {
  for (const close of closing.splice(0)) await close();
  await group.stop();
  expect(group.members.flatMap(({ fatalErrors }) => fatalErrors)).toEqual([]);
}, 60_000);

const terms = (members = group.members): number[] => members.map(({ election }) => election.state().term);

describe('requests to start an election (nominations) while the leader is alive', () => {
  // The heartbeat interval is longer than any stall of the machine, so followers always consider the leader alive when
  // they receive a request for an election.
  beforeEach(() => setUp(10_000), 60_000);

  const perSender = 800;
  const inFlight = 16;
  /** The deadline for each proposal. Only a broken group exceeds it, and a machine that stalls does not. */
  const proposalLimitMs = 60_000;

  /** Sends the election requests of a mistaken, outdated or hostile client, one at a time to each member in turn. */
  async function flood(sender: number, term: number, tally: Map<string, number>): Promise<void> {
    const bodies = [
      { observedTerm: 0, nominee: 'n1' },
      { observedTerm: term, nominee: 'n1' },
      { observedTerm: term, nominee: 'n2', suspect: 'n3' },
      { observedTerm: term, nominee: 'n3' },
      { observedTerm: term + 1000, nominee: 'n2' },
      { observedTerm: Number.MAX_SAFE_INTEGER, nominee: 'n1' },
      { observedTerm: term, nominee: 'n9' },
    ];
    let next = sender;
    const send = async (): Promise<void> => {
      for (let number = next++; number < sender + perSender; number = next++) {
        const member = group.members[number % 3] as NominatedMember;
        const response = await member.post(bodies[number % bodies.length] as object);
        const { accepted } = (await response.json()) as { accepted?: boolean };
        const result = `${response.status}${accepted === undefined ? '' : accepted ? ' accepted' : ' refused'}`;
        tally.set(result, (tally.get(result) ?? 0) + 1);
      }
    };
    await Promise.all(Array.from({ length: inFlight }, send));
  }

  it('change no term, start no election and fail no proposal, even when two senders flood the group', async () => {
    const leader = group.member('n3');
    const [term = 0] = terms();
    const { lastLogIndex } = leader.election.state();
    for (const { sent } of group.members) sent.clear();
    const tally = new Map<string, number>();
    const results: number[] = [];
    let flooding = true;
    const propose = async (): Promise<void> => {
      while (flooding || results.length < 100) {
        const deadline = performance.now() + proposalLimitMs;
        results.push((await leader.log.propose(1, { deadline })).result);
      }
    };

    const proposing = propose();
    await Promise.all([flood(0, term, tally), flood(1, term, tally)]);
    flooding = false;
    await proposing;

    expect([...tally.keys()].sort()).toEqual(['200 refused', '400']);
    expect([...tally.values()].reduce((sum, count) => sum + count, 0)).toBe(2 * perSender);
    expect(terms()).toEqual([term, term, term]);
    expect(group.leader()?.id).toBe('n3');
    expect(results).toEqual(results.map((_, offset) => offset + 1));
    // The election requests had no effect: no log entry, no peer message other than those for the proposals, and no
    // waiting caller.
    expect(leader.election.state().lastLogIndex - lastLogIndex).toBe(results.length);
    const logged = new Set(group.members.flatMap(({ sent }) => [...sent]));
    for (const kind of ['preVoteRequest', 'voteRequest', 'timeoutNowRequest']) expect(logged).not.toContain(kind);
  }, 180_000);
});

/**
 * The most terms that electing a leader may take. After a split vote, the members usually agree on a candidate in the
 * next election. See `deferTo` in the Raft core's election-clock.ts.
 */
const termsMax = 8;

/** Fakes status responses so that a client can nominate only `nominee`: n3 is down, other followers are learners. */
function onlyFor(nominee: string): MemberCalls {
  const real = new HttpMemberCalls('counter', 'none');
  return {
    status: async (member, timeoutMs) => {
      if (member.id === 'n3') return { kind: 'silent', why: 'it is paused' };
      const reply = await real.status(member, timeoutMs);
      if (reply.kind !== 'status' || reply.status.role === 'leader' || member.id === nominee) return reply;
      return { kind: 'status', status: { ...reply.status, role: 'learner' } };
    },
    nominate: (member, nomination, timeoutMs) => real.nominate(member, nomination, timeoutMs),
    hint: (member, hint, timeoutMs) => real.hint(member, hint, timeoutMs),
    close: () => real.close(),
  };
}

describe('requests to start an election (nominations) after the leader is gone', () => {
  const heartbeatIntervalMs = 500;
  beforeEach(() => setUp(heartbeatIntervalMs), 60_000);

  /** Silences n3 in both directions, for long enough that the other members no longer consider it alive. */
  async function leaderGone(): Promise<readonly [NominatedMember, NominatedMember]> {
    const [first, second, third] = group.members as [NominatedMember, NominatedMember, NominatedMember];
    await third.log.propose(1);
    const { lastLogIndex } = third.election.state();
    await until('all to have it', () =>
      group.members.every(({ election }) => election.state().appliedIndex === lastLogIndex),
    );
    group.silenced.add('n3');
    for (const { clock } of [first, second]) clock.jump(2 * heartbeatIntervalMs + 1);
    return [first, second];
  }

  it('are ignored if their term is stale, and otherwise elect a leader without waiting for an election timeout', async () => {
    const [first, second] = await leaderGone();
    const [term = 0] = terms();
    for (const { sent } of group.members) sent.clear();

    for (const member of [first, second])
      for (const observedTerm of [0, term - 1])
        for (const nominee of ['n1', 'n2'])
          expect(await member.nominate(observedTerm, nominee)).toMatchObject({
            accepted: false,
            why: `the observation is from term ${observedTerm}, but this replica is in term ${term}`,
            leader: { id: 'n3' },
            role: 'follower',
          });
    expect([terms(), first.sent.has('preVoteRequest'), second.sent.has('preVoteRequest')]).toEqual([
      [term, term, term],
      false,
      false,
    ]);

    expect(await second.nominate(term, 'n1')).toMatchObject({ accepted: true, leader: null });
    expect(await first.nominate(term, 'n1')).toMatchObject({ accepted: true });
    await until('n1 to lead', () => group.leader([first, second]) === first);

    expect(terms([first, second])).toEqual([term + 1, term + 1]);
    expect((await first.log.propose(1)).result).toBe(2);
    group.silenced.clear();
    await first.log.propose(1);
    await until('n3 to follow', () => group.leader() === first);
  }, 120_000);

  it('start at most one election per election timeout, and raise the term by only one even if they name a far higher term', async () => {
    const [first, second] = await leaderGone();
    const [term = 0] = terms();
    await second.nominate(term + 1000, 'n1');

    // Partition n2, so that n1 cannot win and is in the same state for each election request.
    group.silenced.add('n2');

    const responses = [];
    for (let count = 0; count < 20; count++) responses.push(await first.nominate(Number.MAX_SAFE_INTEGER, 'n1'));
    group.silenced.delete('n2');
    await until('n1 to lead', () => group.leader([first, second]) === first);

    expect(responses.map(({ accepted }) => accepted)).toEqual([true, ...Array.from({ length: 19 }, () => false)]);
    expect(responses.at(-1)?.why).toBe('nominated less than 60000 ms ago');
    expect(terms([first, second])).toEqual([term + 1, term + 1]);
  }, 120_000);

  it('elect a single leader within a few terms when two clients nominate different members', async () => {
    const [first, second] = await leaderGone();
    const [term = 0] = terms();
    const nominated: string[] = [];
    const directoryFor = (nominee: string): LeaderDirectory => {
      const trace = (event: DirectoryEvent): void => {
        if (event.kind === 'nominated') nominated.push(event.nominee);
      };
      const directory = new LeaderDirectory(
        { group: 'counter', members: group.members.map(({ options }) => options), auth: 'none', trace },
        { calls: onlyFor(nominee) },
      );
      closing.push(() => directory.close());
      directory.start();
      return directory;
    };

    const directories = ['n1', 'n2'].map(directoryFor);
    await until('both to know one leader', () => {
      const [one, other] = directories.map((directory) => directory.current());
      return one !== undefined && other !== undefined && one.term === other.term;
    });

    const leaders = directories.map((directory) => directory.current());
    expect(leaders[1]).toEqual(leaders[0]);
    expect(group.leader([first, second])?.id).toBe(leaders[0]?.id);
    // Each member accepts only one request to start an election per election timeout. After a split vote, the members
    // elect a leader without further requests.
    expect(nominated.length).toBeLessThanOrEqual(2);
    expect(leaders[0]?.term).toBeGreaterThan(term);
    expect(leaders[0]?.term).toBeLessThanOrEqual(term + termsMax);
    const leader = group.member(leaders[0]?.id ?? '');
    expect((await leader.log.propose(1)).result).toBe(2);
    group.silenced.clear();
    await leader.log.propose(1);
    await until('n3 to follow', () => group.leader() === leader);
  }, 120_000);
});

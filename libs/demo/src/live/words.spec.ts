import { describe, expect, it } from '@jest/globals';
import { cache, member, unresponsive, view } from '../testing/views.js';
import { ago, leaderLine, leaseLine, leaseExplanation, logFacts, memberFacts, servingLine, badgeOf } from './words.js';

describe('the status texts of the demo page', () => {
  it.each([
    [member({ role: 'leader' }), { badge: 'leader', tone: 'leads' }],
    [member(), { badge: 'follower', tone: 'follows' }],
    [member({ role: 'preCandidate' }), { badge: 'pre-candidate', tone: 'campaigns' }],
    [member({ role: 'stopped', term: 0 }), { badge: 'not open', tone: 'campaigns' }],
    [member({ role: 'witness' }), { badge: 'witness', tone: 'campaigns' }],
    [unresponsive('order-1', 'gone'), { badge: 'down', tone: 'dead' }],
    [unresponsive('order-1', 'silent'), { badge: 'no response', tone: 'dead' }],
  ])('label a cluster member with its Raft role, or with the reason why it is unavailable: %j', (subject, expected) => {
    expect(badgeOf(subject)).toEqual(expected);
  });

  it("show a member's term, priority, learner status, leader and replication lag", () => {
    const group = view().replicas;

    expect(memberFacts(member(), group)).toEqual(['term 4', 'priority 1', 'follows order-3']);
    expect(memberFacts(member({ role: 'leader', priority: 3 }), group)).toEqual(['term 4', 'priority 3']);
    expect(memberFacts(member({ kind: 'learner', leader: null, lastLogIndex: 19, isDiskFull: true }), group)).toEqual([
      'term 4',
      'priority 1',
      'learner',
      'knows no leader',
      '1 entry behind',
      'its disk is full',
    ]);
    expect(memberFacts(member({ isLogServerAway: true }), group).at(-1)).toMatch(/^the log server is unreachable/);
    expect(memberFacts(unresponsive('order-1', 'gone'), group)).toEqual([
      'Connection refused: stopped or partitioned.',
    ]);
    expect(memberFacts(member({ role: 'stopped', lastLogIndex: 0 }), group)).toEqual(['Its log is not open.']);
    expect(logFacts(member({ appliedIndex: null }))).toEqual(['log 20', 'committed 20']);
  });

  it('name the leader and the state of the cache lease', () => {
    expect(leaderLine(view({ leader: { id: 'order-3', term: 9 } }))).toBe('order-3 leads in term 9');
    expect(leaderLine(view({ leader: null }))).toBe('frontend-1 knows no leader: its orders wait');
    expect(leaderLine(view({ replicas: [member({ isLogServerAway: true }), unresponsive('order-2', 'gone')] }))).toBe(
      'Orders wait: the log server is unreachable or rejects writes',
    );
    expect(leaseLine(cache())).toBe('Lease expires in 1.6 s unless renewed');
    expect(leaseExplanation(cache())).toContain('epoch 3');
    expect(leaseLine(cache({ isLeaseInForce: false }))).toMatch(/^No lease: /);
  });

  it('do not name a leader that is dead or has stepped down', () => {
    const followers = [member({ id: 'order-2' }), member({ id: 'order-3' })];

    expect(leaderLine(view({ replicas: followers }))).toBe('No leader: orders wait');
    expect(leaderLine(view({ replicas: [unresponsive('order-3', 'gone')] }))).toBe('No leader: orders wait');
    expect(leaderLine(view({ replicas: [unresponsive('order-3', 'silent')] }))).toBe(
      'order-3 does not respond: orders may wait',
    );
  });

  it('say whether a product request would be a cache hit or miss, and why', () => {
    const explained = { name: 'tux', because: 'It is so.', version: null, floor: '0.0', ageMs: null, pastRequests: [] };

    expect(servingLine({ ...explained, wouldServe: 'load' })).toBe('A request would be a miss. It is so.');
  });

  it.each([
    [40, '0 s'],
    [460, '0.5 s'],
    [8_400, '8 s'],
    [120_000, '2 min'],
    [7_200_000, '2 h'],
  ])('round an elapsed time to seconds, minutes or hours: %d ms is shown as %s', (ms, text) => {
    expect(ago(ms)).toBe(text);
  });
});

import { describe, expect, it } from '@jest/globals';
import type { LogIndex, ReplicaId } from '@quorumkit/raft';
import type { Member } from '@quorumkit/raft/internal';
import { parseSettledConfiguration, settledConfigurationOf } from './settled-configuration.js';

const inTheLog: readonly Member[] = [
  { id: 'a' as ReplicaId, kind: 'voter', priority: 1, storeId: 0, context: 'http://a:8091' },
  { id: 'd' as ReplicaId, kind: 'learner', priority: 4, storeId: 2, context: 'https://d.example' },
];
const commitIndex = 40 as LogIndex;
const a = { id: 'a', url: 'http://a:8091', priority: 1, kind: 'voter' };
const d = { id: 'd', url: 'https://d.example', priority: 4, kind: 'learner' };

describe('settledConfigurationOf, which extracts the committed member list of a Raft group,', () => {
  it('returns the members as of the commit index', () => {
    expect(settledConfigurationOf({ commitIndex, pendingChange: undefined, members: inTheLog })).toEqual({
      asOfIndex: 40,
      members: [a, d],
    });
  });

  it('returns null while the latest membership change is uncommitted', () => {
    expect(settledConfigurationOf({ commitIndex, pendingChange: 41 as LogIndex, members: inTheLog })).toBeNull();
  });
});

describe('parseSettledConfiguration, which validates a committed member list,', () => {
  it('accepts a valid configuration from another process unchanged', () => {
    const logged = settledConfigurationOf({ commitIndex, pendingChange: undefined, members: inTheLog });

    expect(parseSettledConfiguration(JSON.parse(JSON.stringify(logged)))).toEqual({ asOfIndex: 40, members: [a, d] });
  });

  it('accepts two members at one address, because a new member may reuse the address of a leaving member', () => {
    expect(parseSettledConfiguration({ asOfIndex: 1, members: [a, { ...d, url: a.url }] })).toMatchObject({
      asOfIndex: 1,
    });
  });

  it('keeps only the origin of a URL, and drops unknown fields', () => {
    expect(parseSettledConfiguration({ asOfIndex: 1, members: [{ ...a, url: 'HTTP://A:80/', role: 'x' }] })).toEqual({
      asOfIndex: 1,
      members: [{ ...a, url: 'http://a' }],
    });
  });

  const urls = [
    'ftp://a',
    'file:///etc/passwd',
    'javascript:alert(1)',
    'http://a/?q',
    'http://a/#f',
    'http://me:secret@a',
    'a:8091',
    '',
    `http://${'a'.repeat(1100)}`,
    7,
    undefined,
  ];
  it.each(urls)('rejects a member address that is too long or is not a plain HTTP(S) URL: %p', (url) => {
    expect(parseSettledConfiguration({ asOfIndex: 1, members: [{ ...a, url }] })).toEqual({
      problem: expect.stringContaining('members[0].url: must be an http(s) URL without a query'),
    });
  });

  const rejected: [string, unknown, RegExp][] = [
    ['a missing configuration', null, /asOfIndex/],
    ['an array instead of an object', [a], /asOfIndex/],
    ['a negative index', { asOfIndex: -1, members: [a] }, /asOfIndex: .* got -1/],
    ['an invalid index', { asOfIndex: 1e300, members: [a] }, /asOfIndex/],
    ['no members', { asOfIndex: 1, members: [] }, /1 to 31/],
    ['members that are not an array', { asOfIndex: 1, members: { length: 1 } }, /1 to 31/],
    [
      'more members than a group can have',
      { asOfIndex: 1, members: Array.from({ length: 32 }, (_, id) => ({ ...a, id: `m${id}` })) },
      /1 to 31/,
    ],
    ['a duplicate member id', { asOfIndex: 1, members: [a, { ...d, id: 'a' }] }, /members\[1\]\.id: a is used twice/],
    ['an id with a line break', { asOfIndex: 1, members: [{ ...a, id: 'a\nb' }] }, /members\[0\]\.id/],
    ['a fractional priority', { asOfIndex: 1, members: [{ ...a, priority: 1.5 }] }, /members\[0\]\.priority/],
    [
      'an unknown kind',
      { asOfIndex: 1, members: [a, { ...d, kind: 'witness' }] },
      /members\[1\]\.kind: is not valid, got "witness"/,
    ],
    ['an invalid member', { asOfIndex: 1, members: ['a'] }, /members\[0\]\.id/],
    ['learners only', { asOfIndex: 1, members: [d] }, /at least one must be a voter/],
  ];
  it.each(rejected)('reports what is wrong with invalid input: %s', (_, value, problem) => {
    expect(parseSettledConfiguration(value)).toEqual({ problem: expect.stringMatching(problem) });
  });
});

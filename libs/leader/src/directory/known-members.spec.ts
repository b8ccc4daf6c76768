import { describe, expect, it } from '@jest/globals';
import type { GroupMember } from '../primitives/member.js';
import { allMembersOf, type KnownMembers, learnMembers, initialMembers, votersIn } from './known-members.js';

const configured = [1, 2, 3].map((number) => ({ id: `r${number}`, url: `http://proxy:${number}`, priority: number }));

/** Builds a member list from a string such as `r4 r5:learner`. */
function membersOf(text: string): readonly GroupMember[] {
  return text.split(' ').map((word) => {
    const [id = '', kind = 'voter'] = word.split(':');
    return { id, url: `http://${id}`, priority: Number(id.slice(1)), kind: kind as GroupMember['kind'] };
  });
}

const learn = (known: KnownMembers, asOfIndex: number, text: string): KnownMembers =>
  learnMembers(known, { asOfIndex, members: membersOf(text) });
const idsOf = (members: readonly { readonly id: string }[]): string => members.map(({ id }) => id).join(' ');

describe('the group members that a client (LeaderDirectory) tracks to find the leader', () => {
  const first = initialMembers(configured);

  it('are initially the configured members, all treated as voters', () => {
    expect(first.members).toEqual(configured.map((member) => ({ ...member, kind: 'voter' })));
    expect(idsOf(votersIn(first))).toBe('r1 r2 r3');
  });

  it('are replaced by the members that the group reports, with their addresses, priorities and voter status', () => {
    const known = learn(first, 10, 'r2 r4 r5:learner');

    expect(known.members.slice(1)).toEqual(membersOf('r4 r5:learner'));
    expect(known.asOfIndex).toBe(10);
  });

  it('keep their configured address, but take the priority that the group reports', () => {
    const reported = { id: 'r2', url: 'http://r2', priority: 77, kind: 'voter' as const };

    expect(learnMembers(first, { asOfIndex: 10, members: [reported] }).members).toEqual([
      { ...reported, url: 'http://proxy:2' },
    ]);
  });

  const older: [string, number][] = [
    ['a replica that lags', 9],
    ['a removed replica whose configuration is outdated', 19],
    ['a joining replica that has no log yet', 0],
    ['a member that reports the same index', 20],
  ];
  it.each(older)(
    'are not changed by a membership report whose log index is no newer than the known one, such as a report from %s',
    (_, asOfIndex) => {
      const known = learn(first, 20, 'r3 r4 r5');

      expect(learn(known, asOfIndex, 'r1 r2 r3')).toBe(known);
    },
  );

  it('stay as configured when a membership report comes from a member that has not committed any entry', () => {
    expect(learn(first, 0, 'r1 r9')).toBe(first);
  });

  it('end up the same regardless of the order in which membership reports arrive', () => {
    const history: [number, string][] = [
      [5, 'r1 r2 r3'],
      [12, 'r1 r2 r3 r4:learner'],
      [20, 'r1 r2 r3 r4'],
      [31, 'r2 r3 r4'],
    ];

    const ends = permutationsOf(history).map((reported) =>
      reported.reduce((known, [index, text]) => learn(known, index, text), first),
    );

    expect(new Set(ends.map(({ asOfIndex, members }) => `${asOfIndex}: ${idsOf(members)}`))).toEqual(
      new Set(['31: r2 r3 r4']),
    );
  });

  it('keep the same array instance when a report has a newer log index but the same members', () => {
    const known = learn(first, 20, 'r3 r4:learner');

    const later = learn(known, 900, 'r3 r4:learner');

    expect(later.asOfIndex).toBe(900);
    expect(later.members).toBe(known.members);
    expect(learn(later, 901, 'r3 r4').members).not.toBe(known.members);
  });

  it('distinguish voters, which count towards a majority, from other members', () => {
    expect(idsOf(votersIn(learn(first, 20, 'r3 r4:learner r5:returning r6')))).toBe('r3 r6');
  });

  it('are listed without duplicates: first those that the group reported, then the remaining configured ones', () => {
    const known = learn(first, 20, 'r3 r4:learner r5');

    expect(idsOf(allMembersOf(known))).toBe('r3 r4 r5 r1 r2');
    expect(allMembersOf(known).find(({ id }) => id === 'r1')).toEqual(configured[0]);
  });

  it('do not accumulate: a member that is neither in the group nor configured is dropped', () => {
    let known = first;
    for (let round = 1; round <= 100; round++) known = learn(known, round, `r${round + 3} r${round + 4}`);

    expect(idsOf(allMembersOf(known))).toBe('r103 r104 r1 r2 r3');
  });
});

function permutationsOf<T>(items: readonly T[]): readonly (readonly T[])[] {
  if (items.length < 2) return [items];
  return items.flatMap((item, position) => permutationsOf(items.toSpliced(position, 1)).map((rest) => [item, ...rest]));
}

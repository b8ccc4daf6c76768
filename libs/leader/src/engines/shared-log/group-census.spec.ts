import { describe, expect, it } from '@jest/globals';
import { afterTest } from '../../../test/after-test.js';
import { ManualClock } from '../../testing/manual-clock.js';
import type { MemberReply, MemberStatus } from '../../wire/calls/member-status.js';
import { GroupIdentity } from '../../wire/group-id/group-identity.js';
import { PeerIdentities } from '../../wire/group-id/peer-identities.js';
import { GroupCensus } from './group-census.js';

/** The group id that each peer reports, or `down` or `hanging`. */
type Reports = Record<string, string | null>;

async function censusOf(reports: Reports) {
  const clock = new ManualClock(1000);
  const status = async ({ id }: { readonly id: string }): Promise<MemberReply> => {
    if (reports[id] === 'hanging') return new Promise(() => undefined);
    if (reports[id] === 'down') return { kind: 'gone', why: 'connect ECONNREFUSED' };
    return { kind: 'status', status: { groupId: reports[id] } as MemberStatus };
  };
  const census = new GroupCensus({
    peers: Object.keys(reports).map((id) => ({ id, url: `http://${id}.invalid`, priority: 1 })),
    identities: new PeerIdentities(
      new GroupIdentity('own'),
      'http://a.invalid',
      () => clock.now(),
      () => undefined,
    ),
    advice: 'Correct the name.',
    calls: { status, close: async () => undefined },
    clock,
  });
  afterTest(() => census.close());
  census.start(() => undefined);
  await clock.advance(10);
  return { census, clock };
}

describe('a member whose log is on a server', () => {
  it.each<[string, Reports, boolean]>([
    ['may lead without peers', {}, true],
    ['may lead as the only survivor', { b: 'down', c: 'down' }, true],
    ['may lead among members without ids', { b: null, c: null }, true],
    ['may lead in the majority', { b: 'own', c: 'other' }, true],
    ['does not wait for a response that cannot outnumber it', { b: 'own', c: 'hanging' }, true],
    ['waits for a response that could end in a tie', { b: 'down', c: 'hanging' }, false],
    ['does not lead in the minority', { b: 'other', c: 'other' }, false],
    ['does not lead in a tie', { b: 'down', c: 'other' }, false],
  ])('%s', async (_, reports, mayLead) => {
    const { census } = await censusOf(reports);

    expect(census.mayLead).toBe(mayLead);
  });

  it('stays outnumbered while the other group is down, until a peer returns in its own group', async () => {
    const reports = { b: 'other', c: 'other' };
    const { census, clock } = await censusOf(reports);

    Object.assign(reports, { b: 'down', c: 'down' });
    await clock.advance(5000);
    expect(census.mayLead).toBe(false);
    expect(census.problem).toMatch(/b and c last reported other\. Correct the name/);

    reports.b = 'own';
    await clock.until(() => census.mayLead, 'the member to be released');
    expect(census.problem).toBeUndefined();
  });

  it('stops leading at the first call from a peer of another group, but not from a stranger', async () => {
    const { census } = await censusOf({ b: 'down', c: 'down' });

    census.called('other http://stranger.invalid');
    expect(census.mayLead).toBe(true);

    census.called('other http://b.invalid');
    expect(census.mayLead).toBe(false);
  });
});

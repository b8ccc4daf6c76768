import { describe, expect, it } from '@jest/globals';
import { PeerIdentities, type OtherGroup } from './peer-identities.js';
import { describeOtherGroup } from './describe-other-group.js';
import { GroupIdentity } from './group-identity.js';

const ownUrl = 'http://127.0.0.1:8091';
const peerUrl = 'http://127.0.0.1:8092';
const otherUrl = 'http://127.0.0.1:9092';

function member(groupId: string | undefined) {
  const reported: OtherGroup[] = [];
  let now = 0;
  const identity = new GroupIdentity(groupId);
  const peerIdentities = new PeerIdentities(
    identity,
    ownUrl,
    () => now,
    (found) => reported.push(found),
  );
  return { peerIdentities, told: reported, pass: (ms: number) => void (now += ms) };
}

describe('a member of group a', () => {
  const callers: [string, unknown, boolean][] = [
    ['of its own group', `a ${peerUrl}`, true],
    ['of its own group behind another address', `a ${otherUrl}`, true],
    ['of a release without ids', undefined, true],
    ['that has not read its id yet', `- ${peerUrl}`, true],
    ['whose id is not committed, and another one', `b? ${peerUrl}`, true],
    ['of another group', `b ${otherUrl}`, false],
    ['of another group that reports the member’s URL', `b ${peerUrl}`, false],
    ['without an id, from elsewhere', `- ${otherUrl}`, false],
  ];
  it.each(callers)('classifies a caller %s', (_, header, isHeard) => {
    const { peerIdentities } = member('a');

    expect(peerIdentities.called('n2', header, peerUrl) === undefined).toBe(isHeard);
  });

  it('accepts responses from members that do not know the id yet, at any address, but not from another group', () => {
    const { peerIdentities } = member('a');

    expect(peerIdentities.answered('n2', `- ${otherUrl}`, peerUrl, false)).toBeUndefined();
    expect(peerIdentities.answered('n2', `b? ${otherUrl}`, peerUrl, false)).toBeUndefined();
    expect(peerIdentities.answered('n2', `b ${otherUrl}`, peerUrl, false)).toMatchObject({ theirs: 'b', own: 'a' });
  });

  it('reports another group immediately, and then once a minute', () => {
    const { peerIdentities, told: reported, pass } = member('a');

    for (let second = 0; second < 120; second++) {
      peerIdentities.called('n2', `b ${otherUrl}`, peerUrl);
      pass(1000);
    }

    expect(reported).toEqual([
      { peer: 'n2', url: otherUrl, theirs: 'b', own: 'a' },
      { peer: 'n2', url: otherUrl, theirs: 'b', own: 'a' },
    ]);
    expect(describeOtherGroup(reported[0] as OtherGroup, 'n1')).toContain(
      `n2 at ${otherUrl} belongs to group b, this is n1 of group a.`,
    );
  });

  it('does not report a member that is about to learn the id, but reports one that never does', () => {
    const { peerIdentities, told: reported, pass } = member('a');

    peerIdentities.called('n2', `- ${otherUrl}`, peerUrl);
    pass(9000);
    peerIdentities.called('n2', `- ${otherUrl}`, peerUrl);
    expect(reported).toEqual([]);

    pass(1000);
    peerIdentities.called('n2', `- ${otherUrl}`, peerUrl);
    expect(reported).toEqual([{ peer: 'n2', url: otherUrl, theirs: undefined, own: 'a' }]);
  });
});

describe('a member without an id', () => {
  it('accepts every caller, and records the group of each', () => {
    const { peerIdentities } = member(undefined);

    expect(peerIdentities.called('n2', `a ${peerUrl}`, peerUrl)).toBeUndefined();
    expect(peerIdentities.called('n3', undefined, peerUrl)).toBeUndefined();

    expect(peerIdentities.header).toBe(`- ${ownUrl}`);
    expect([peerIdentities.groupOf('n2'), peerIdentities.groupOf('n3')]).toEqual(['a', undefined]);
    expect([peerIdentities.knowsIds('n2'), peerIdentities.knowsIds('n3')]).toEqual([true, false]);
  });

  it('ignores the response when a member of another group rejects its call', () => {
    const { peerIdentities } = member(undefined);

    expect(peerIdentities.answered('n2', `b ${otherUrl}`, otherUrl, true)).toMatchObject({ theirs: 'b' });

    expect(peerIdentities.groupOf('n2')).toBeUndefined();
  });
});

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
  return { peerIdentities, reported, pass: (ms: number) => void (now += ms) };
}

describe('a member that knows the unique id of its Raft group', () => {
  const callers: [string, unknown, boolean][] = [
    ['accepts a caller of its own group', `a ${peerUrl}`, true],
    ['accepts a caller of its own group at an unexpected address', `a ${otherUrl}`, true],
    ['accepts a caller that names no group', undefined, true],
    ['accepts a caller at the expected address that has not read the group id yet', `- ${peerUrl}`, true],
    ['accepts a caller whose group id differs but is not committed yet', `b? ${peerUrl}`, true],
    ['rejects a caller of another group', `b ${otherUrl}`, false],
    ['rejects a caller of another group even if it reports the expected address', `b ${peerUrl}`, false],
    ['rejects a caller without a group id at an unexpected address', `- ${otherUrl}`, false],
  ];
  it.each(callers)('checks the group id header of a request, and %s', (_, header, isAccepted) => {
    const { peerIdentities } = member('a');

    expect(peerIdentities.called('n2', header, peerUrl) === undefined).toBe(isAccepted);
  });

  it('rejects a response from another group, but accepts one from a peer that has no group id yet, whatever its address', () => {
    const { peerIdentities } = member('a');

    expect(peerIdentities.responded('n2', `- ${otherUrl}`, peerUrl, false)).toBeUndefined();
    expect(peerIdentities.responded('n2', `b? ${otherUrl}`, peerUrl, false)).toBeUndefined();
    expect(peerIdentities.responded('n2', `b ${otherUrl}`, peerUrl, false)).toMatchObject({ theirs: 'b', own: 'a' });
  });

  it('reports contact with another group immediately, and then once a minute', () => {
    const { peerIdentities, reported, pass } = member('a');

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

  it('waits 10 s before reporting a peer that has no group id and calls from an unexpected address', () => {
    const { peerIdentities, reported, pass } = member('a');

    peerIdentities.called('n2', `- ${otherUrl}`, peerUrl);
    pass(9000);
    peerIdentities.called('n2', `- ${otherUrl}`, peerUrl);
    expect(reported).toEqual([]);

    pass(1000);
    peerIdentities.called('n2', `- ${otherUrl}`, peerUrl);
    expect(reported).toEqual([{ peer: 'n2', url: otherUrl, theirs: undefined, own: 'a' }]);
  });
});

describe('a member that does not know the unique id of its Raft group yet', () => {
  it('accepts every caller, and records the group id of each caller', () => {
    const { peerIdentities } = member(undefined);

    expect(peerIdentities.called('n2', `a ${peerUrl}`, peerUrl)).toBeUndefined();
    expect(peerIdentities.called('n3', undefined, peerUrl)).toBeUndefined();

    expect(peerIdentities.header).toBe(`- ${ownUrl}`);
    expect([peerIdentities.groupOf('n2'), peerIdentities.groupOf('n3')]).toEqual(['a', undefined]);
    expect([peerIdentities.hasHeardFrom('n2'), peerIdentities.hasHeardFrom('n3')]).toEqual([true, false]);
  });

  it("reports a group mismatch when a peer of another group rejects its request, and does not remember that peer's group id", () => {
    const { peerIdentities } = member(undefined);

    expect(peerIdentities.responded('n2', `b ${otherUrl}`, otherUrl, true)).toMatchObject({ theirs: 'b' });

    expect(peerIdentities.groupOf('n2')).toBeUndefined();
  });
});

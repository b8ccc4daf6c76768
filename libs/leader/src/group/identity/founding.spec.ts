import { describe, expect, it } from '@jest/globals';
import type { Entry, LogIndex, RaftStatus, Term } from '@quorumkit/raft';
import { AppliedState } from '../replicated-log/applied-state.js';
import { Notes } from '../../../test/state-machines/notes.js';
import { PeerIdentities } from '../../wire/group-id/peer-identities.js';
import { Founding } from './founding.js';
import { encodeFounding, foundingIn } from '../../wire/group-id/founding-entry.js';
import { GroupIdentity } from '../../wire/group-id/group-identity.js';
import { noExtensionState } from '../../../test/no-extension-state.js';

const founding = (index: number, groupId: string): Entry => ({
  index: index as LogIndex,
  term: 1 as Term,
  kind: 'noop',
  data: encodeFounding(groupId),
});

function leaderOf(others: Readonly<Record<string, string | undefined>>) {
  const identity = new GroupIdentity(undefined);
  const peerIdentities = new PeerIdentities(
    identity,
    'http://n1.invalid',
    () => 0,
    () => undefined,
  );
  for (const [id, header] of Object.entries(others)) peerIdentities.called(id, header, undefined);
  const members = ['n1', ...Object.keys(others)].map((id) => ({ id }));
  const status = { id: 'n1', role: 'leader', leader: 'n1', committedInTerm: true, members } as unknown as RaftStatus;
  return { identity, status, founding: new Founding(peerIdentities, () => 'drawn') };
}

describe('the leader of a group that has no group id yet', () => {
  it('generates a group id when every member has made contact', () => {
    const { founding, status } = leaderOf({ n2: '- http://n2.invalid', n3: '- http://n3.invalid' });

    expect(founding.consider({ ...status, committedInTerm: false }, 0)).toBeUndefined();
    expect(founding.consider(status, 0)).toEqual(encodeFounding('drawn'));
    expect(founding.consider(status, 500)).toBeUndefined();
  });

  it('generates no group id until every member has made contact', () => {
    const { founding, status } = leaderOf({ n2: '- http://n2.invalid', n3: undefined });

    expect(founding.consider(status, 0)).toBeUndefined();
  });

  it('generates no group id if its log has a possibly committed id, or if its followers already have an id', () => {
    const first = leaderOf({ n2: '- http://n2.invalid' });
    first.identity.logged({ truncateFrom: undefined, entries: [founding(2, 'earlier')] });
    const second = leaderOf({ n2: 'theirs http://n2.invalid' });

    expect(first.founding.consider(first.status, 0)).toBeUndefined();
    expect(second.founding.consider(second.status, 0)).toBeUndefined();
    expect(second.identity).toMatchObject({ id: 'theirs', isSettled: true });
  });
});

describe('the id of a group', () => {
  it('is the first id that is committed, even if a member had another uncommitted id in its log', () => {
    const settled: string[] = [];
    const identity = new GroupIdentity(undefined, (groupId) => settled.push(groupId));

    identity.logged({ truncateFrom: undefined, entries: [founding(2, 'mine')] });
    expect(identity).toMatchObject({ id: 'mine', isSettled: false });
    identity.logged({ truncateFrom: 2 as LogIndex, entries: [founding(2, 'of-the-log')] });
    identity.applied(founding(2, 'of-the-log'));
    identity.applied(founding(3, 'late'));

    expect(identity).toMatchObject({ id: 'of-the-log', isSettled: true });
    expect(settled).toEqual(['of-the-log']);
  });

  it('is stored in a log entry that the state machine never sees and that no other entry is mistaken for', () => {
    const notes = new Notes();
    const state = new AppliedState(notes, { resultsMax: 1, resultTtlMs: 1 }, noExtensionState);
    const before = JSON.stringify(notes.snapshot());

    expect(state.apply(founding(1, 'a'))).toEqual({ kind: 'internal' });

    expect(JSON.stringify(notes.snapshot())).toBe(before);
    expect(foundingIn(founding(1, 'a'))).toBe('a');
    expect(foundingIn({ ...founding(1, 'a'), data: Buffer.from('{"another":"note"}') })).toBeUndefined();
    expect(foundingIn({ ...founding(1, 'a'), data: new Uint8Array() })).toBeUndefined();
    expect(foundingIn({ ...founding(1, 'a'), kind: 'command' })).toBeUndefined();
  });
});

import { describe, expect, it } from '@jest/globals';
import { DrivenReplica } from '../testing/driven-replica.js';
import { bytesOf } from '../testing/text-bytes.js';
import { drivenLeader, electedLeader } from '../testing/driven-roles.js';

describe('a proposal', () => {
  it('on a follower is rejected, and reports the known leader', () => {
    const a = new DrivenReplica({ term: 1 });
    a.heartbeat('b', { term: 2 });

    expect(a.propose('x').rejected).toEqual([{ id: 1, reason: 'notLeader', leader: 'b', term: 2 }]);
  });

  it('with many commands produces consecutive indexes, one persist batch and one request per follower', () => {
    const a = drivenLeader();

    const effects = a.propose('x', 'y', 'z');

    expect(effects.accepted.map(({ index }) => index)).toEqual([2, 3, 4]);
    expect(effects.persist?.entries).toHaveLength(3);
    expect(effects.send.filter(({ message }) => message.kind === 'appendRequest')).toHaveLength(2);
  });

  it('beyond maxUncommittedBytes is rejected until an entry is committed', () => {
    const a = drivenLeader({ raft: { maxUncommittedBytes: 1024 } });
    const proposal = (id: number) => ({ id, data: new Uint8Array(500) });

    const effects = a.give({ kind: 'propose', proposals: [proposal(1), proposal(2), proposal(3)] });

    expect(effects.accepted.map(({ id }) => id)).toEqual([1, 2]);
    expect(effects.rejected).toEqual([{ id: 3, reason: 'backpressure', leader: 'a', term: 1 }]);

    a.confirmAppend('b');

    expect(a.give({ kind: 'propose', proposals: [proposal(4)] }).accepted).toHaveLength(1);
  });

  it('with one command larger than maxUncommittedBytes is accepted when nothing else is uncommitted', () => {
    const a = electedLeader({ raft: { maxUncommittedBytes: 1024 } });
    const proposals = [
      { id: 1, data: new Uint8Array(5000) },
      { id: 2, data: bytesOf('x') },
    ];

    const effects = a.give({ kind: 'propose', proposals });

    expect(effects.accepted.map(({ id }) => id)).toEqual([1]);
    expect(effects.rejected.map(({ id }) => id)).toEqual([2]);
  });

  it('is rejected while uncommitted entries of earlier leaders exceed maxUncommittedBytes', () => {
    const a = electedLeader({ log: Array.from({ length: 400 }, () => 1), raft: { maxUncommittedBytes: 1024 } });

    expect(a.propose('x').rejected).toMatchObject([{ reason: 'backpressure' }]);

    a.confirmAppend('b');

    expect(a.status.committedInTerm).toBe(true);
    expect(a.propose('x').accepted).toHaveLength(1);
  });

  it('in a single-voter group is committed as soon as it is durable', () => {
    const a = new DrivenReplica({ voters: ['a'], instantDisk: false });
    a.tick();
    expect(a.status.role).toBe('candidate');
    a.persistAll();
    a.persistAll();
    expect(a.status).toMatchObject({ role: 'leader', term: 1, committedInTerm: true });

    a.propose('x');
    expect(a.status.commitIndex).toBe(1);

    a.persistAll();
    expect(a.status.commitIndex).toBe(2);
  });

  it('does not have to wait for an election timeout in a single-voter group, because the voter becomes leader on its first tick', () => {
    const a = new DrivenReplica({ voters: ['a'] });

    a.tick();

    expect(a.now).toBe(0);
    expect(a.status).toMatchObject({ role: 'leader', committedInTerm: true });
  });
});

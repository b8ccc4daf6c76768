import { expect, it } from '@jest/globals';
import type { MemberReply, MemberStatus } from '../../wire/calls/member-status.js';
import { OwnerProbe } from './owner-probe.js';

const replies: Readonly<Record<string, MemberReply>> = {
  itself: { kind: 'status', status: { bootId: 'owner' } as MemberStatus },
  another: { kind: 'status', status: { bootId: 'later' } as MemberStatus },
  refused: { kind: 'gone', why: '' },
  silent: { kind: 'silent', why: '' },
};

it.each([
  ['Raft', ['itself'], false],
  ['Raft', ['silent'], false],
  ['Raft', ['refused'], true],
  ['Raft', ['another'], true],
  // On PostgreSQL or etcd, the URL of the process that runs a job may be wrong, or shared by several processes.
  ['a server', ['refused'], false],
  ['a server', ['itself', 'another'], false],
  ['a server', ['itself', 'refused'], true],
])(
  "OwnerProbe reports a job's remote process as ended only if status requests to its URL prove it (log on %s, results %j, ended: %p)",
  async (engine, kinds, hasEnded) => {
    const left = [...kinds];
    const status = () => Promise.resolve(replies[left.shift() as string] as MemberReply);
    const probe = new OwnerProbe({ status }, { id: 'a', ownsUrl: engine === 'Raft' });
    const owner = { bootId: 'owner', url: 'http://b.invalid', process: { ...probe.process, pid: 1, boot: 'another' } };

    const verdicts = [];
    while (left.length > 0) verdicts.push(await probe.hasEnded(owner, 'b'));

    expect(verdicts.at(-1)).toBe(hasEnded);
  },
);

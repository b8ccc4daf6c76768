import { type DirectoryPorts, LeaderDirectory } from '@quorumkit/leader';
import { sendCall } from '../network/calls.js';
import type { VirtualProcess } from '../../world/virtual-process.js';
import { memberOptions } from './group-host.js';
import type { GroupMember } from './group-member.js';
import type { Store } from './store.js';

type QueriedMember = Pick<GroupMember<never>, 'process' | 'status' | 'nominated'>;

export interface FoundGroup {
  readonly group: string;
  readonly members: readonly { readonly id: string; readonly priority: number }[];
  readonly find: (id: string) => QueriedMember;
  readonly heartbeatIntervalMs: number;
  readonly attemptTimeoutMs: number;
}

/** Creates a real `LeaderDirectory`, with which one process finds a group's leader over the simulated network. */
export function groupDirectory(store: Store, process: VirtualProcess, found: FoundGroup): LeaderDirectory {
  const { find, members, ...options } = found;
  const request = <T>(
    id: string,
    what: string,
    deadlineMs: number,
    serve: (member: QueriedMember) => T,
  ): Promise<T> => {
    const member = find(id);
    return sendCall(store.network, { from: process, to: member.process, what, deadlineMs, serve: () => serve(member) });
  };
  const calls: DirectoryPorts['calls'] = {
    status: async ({ id }, timeoutMs) => {
      try {
        const status = await request(id, 'GET /leader/status', timeoutMs, (member) => member.status());
        if (status === undefined) return { kind: 'silent', why: 'starting' };
        const { leader, leaderContactAgeMs, ...rest } = status;
        return {
          kind: 'status',
          status: { ...rest, leader: leader?.id, leaderContactAgeMs: leaderContactAgeMs ?? Infinity },
        };
      } catch (error) {
        const isRefused = (error as { readonly definite?: boolean }).definite === true;
        return { kind: isRefused ? 'gone' : 'silent', why: (error as Error).message };
      }
    },
    nominate: async ({ id }, nomination, timeoutMs) => {
      try {
        const why = await request(id, 'POST /leader/nominations', timeoutMs, (member) => member.nominated(nomination));
        return why === undefined ? { kind: 'accepted' } : { kind: 'refused', why };
      } catch (error) {
        return { kind: 'failed', why: (error as Error).message };
      }
    },
    // A no-op: a hint only tells a member who the leader is, and changes no state, so the simulation omits it.
    hint: () => Promise.resolve(undefined),
    close: () => Promise.resolve(),
  };
  return new LeaderDirectory(
    { ...options, members: members.map(memberOptions), auth: 'none' },
    { clock: process.clock(), calls, random: () => process.random.next() },
  );
}

import type { StoredState } from '@quorumkit/raft';
import type { GroupConfig } from '../options/parse-group-options.js';
import type { GroupMember } from '../../primitives/member.js';
import { type FirstStart, decideFirstStart, isEmptyStore, prepareEmptyStore } from './first-start.js';
import type { ReplicaObserver } from './replica-observer.js';
import type { RaftPorts } from './replica-ports.js';

/** How a member starts, depending on whether it has stored Raft state. */
export type Opening =
  | { readonly kind: 'ready'; readonly stored: StoredState }
  /**
   * This member has no stored Raft state, so it must query the others about whether the group is new. They may be
   * waiting for it to listen, so startup does not await `prepared` (undefined if the member is stopped first).
   */
  | { readonly kind: 'asking'; readonly prepared: Promise<StoredState | undefined> };

export interface OpeningMember {
  readonly config: GroupConfig;
  readonly ports: RaftPorts;
  readonly observer: ReplicaObserver;
  readonly others: readonly GroupMember[];
  readonly isStopped: () => boolean;
  /** Called before the member participates in a new group, with the `bootId` of each other founding member. */
  readonly begins: (beganWith: readonly string[]) => void;
}

/** Decides how a member starts. If it has no stored Raft state, either the group is new or the state was lost. */
export async function openingOf(stored: StoredState, member: OpeningMember): Promise<Opening> {
  const { config, ports, others } = member;
  if (!isEmptyStore(stored) || others.length === 0) return { kind: 'ready', stored };
  if (config.isJoining) {
    return { kind: 'ready', stored: await prepared(stored, { kind: 'lostStore', witness: 'its group' }, member) };
  }
  if (ports.queryHistory === undefined || config.firstStart === 'assumeNew') return { kind: 'ready', stored };
  return { kind: 'asking', prepared: queryPeersFirst(stored, { ...member, query: ports.queryHistory }) };
}

async function queryPeersFirst(
  stored: StoredState,
  member: OpeningMember & { readonly query: NonNullable<RaftPorts['queryHistory']> },
): Promise<StoredState | undefined> {
  const { ports, observer, others, isStopped, begins, query } = member;
  const found = await decideFirstStart({
    others,
    bootId: ports.bootId ?? '',
    clock: ports.clock,
    query,
    isStopped,
    waiting: (silent) => observer.waitingForMembers?.(silent),
  });
  if (found.kind === 'stopped') return undefined;
  if (found.kind === 'newGroup') begins(found.beganWith);
  const begin = await prepared(stored, found, member);
  return isStopped() ? undefined : begin;
}

async function prepared(
  stored: StoredState,
  found: Exclude<FirstStart, { kind: 'stopped' }>,
  { config, ports, observer }: OpeningMember,
): Promise<StoredState> {
  if (found.kind === 'lostStore' && !config.isJoining) {
    observer.storeLost?.(`${found.witness} has a log, this member's folder is empty`);
  }
  return prepareEmptyStore(ports.store, stored, found, config.raft.id);
}

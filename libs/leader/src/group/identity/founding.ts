import { randomUUID } from 'node:crypto';
import type { RaftStatus } from '@quorumkit/raft';
import type { PeerIdentities } from '../../wire/group-id/peer-identities.js';
import { encodeFounding } from '../../wire/group-id/founding-entry.js';

/** An entry that was refused, because leadership was being handed over say, is tried again after this time. */
const tryAgainMs = 1000;

/**
 * How a group comes by its id. Its leader draws one and puts it into the log, once every member is of a release that keeps
 * it: another one could write a snapshot in place of that entry, and come back without the id. The version of a
 * log (`ProposeOptions.needs`) cannot say so: it is the application's, and a group that only elects has none.
 */
export class Founding {
  private tryAt = -Infinity;

  constructor(
    private readonly peerIdentities: PeerIdentities,
    private readonly newId: () => string = randomUUID,
  ) {}

  /**
   * To be called whenever something has happened. Returns what is to be put into the log.
   *
   * @param now ms, monotonic
   */
  consider(status: RaftStatus, now: number): Uint8Array | undefined {
    const { own } = this.peerIdentities;
    if (own.isSettled) return undefined;
    // Whoever lost its disk, or joined late, may have got a snapshot in place of the entry.
    const groupId = this.groupOfOthers(status);
    if (groupId !== undefined) {
      own.settle(groupId);
      return undefined;
    }
    if (status.role !== 'leader' || !status.committedInTerm || own.id !== undefined || now < this.tryAt)
      return undefined;
    if (!this.doAllKnowIds(status)) return undefined;
    this.tryAt = now + tryAgainMs;
    return encodeFounding(this.newId());
  }

  /** What a follower's leader says; for a leader, what those say that follow it. */
  private groupOfOthers({ id: self, role, leader, members }: RaftStatus): string | undefined {
    const others = role === 'leader' ? members.map(({ id }) => id).filter((id) => id !== self) : [leader];
    return others.map((id) => id && this.peerIdentities.groupOf(id)).find((groupId) => groupId !== undefined);
  }

  private doAllKnowIds({ id: self, members }: RaftStatus): boolean {
    return members.every(({ id }) => id === self || this.peerIdentities.knowsIds(id));
  }
}

import { randomUUID } from 'node:crypto';
import type { RaftStatus } from '@quorumkit/raft';
import type { PeerIdentities } from '../../wire/group-id/peer-identities.js';
import { encodeFounding } from '../../wire/group-id/founding-entry.js';

/**
 * The delay before the entry with the group's id is proposed again. The proposal may be rejected, for example during a
 * leadership transfer.
 */
const tryAgainMs = 1000;

/**
 * Gives a group its id. The leader generates a random id and appends it to the log, once it has heard from every member.
 * A snapshot does not contain the id, so the only member that still knows an existing id may be one that is down.
 */
export class Founding {
  private tryAt = -Infinity;

  constructor(
    private readonly peerIdentities: PeerIdentities,
    private readonly newId: () => string = randomUUID,
  ) {}

  /**
   * Returns the data of the log entry that assigns the group its id, if this replica should append it now. Call this
   * method after every event of the replica.
   *
   * @param now - The monotonic time in ms.
   */
  consider(status: RaftStatus, now: number): Uint8Array | undefined {
    const { own } = this.peerIdentities;
    if (own.isSettled) return undefined;
    // Adopt the group id that other members report. A member that lost its disk or joined late may have received a
    // snapshot instead of the log entry with that id.
    const groupId = this.groupOfOthers(status);
    if (groupId !== undefined) {
      own.settle(groupId);
      return undefined;
    }
    if (status.role !== 'leader' || !status.committedInTerm || own.id !== own.origin || now < this.tryAt)
      return undefined;
    // A group that was created from an export is new, and need not wait for a missing member.
    if (own.origin === undefined && !this.hasHeardFromAll(status)) return undefined;
    this.tryAt = now + tryAgainMs;
    return encodeFounding(own.origin === undefined ? this.newId() : `${own.origin}-${this.newId()}`);
  }

  /** Returns the group id that other members report: the leader's on a follower, and any follower's on the leader. */
  private groupOfOthers({ id: self, role, leader, members }: RaftStatus): string | undefined {
    const others = role === 'leader' ? members.map(({ id }) => id).filter((id) => id !== self) : [leader];
    return others.map((id) => id && this.peerIdentities.groupOf(id)).find((groupId) => groupId !== undefined);
  }

  private hasHeardFromAll({ id: self, members }: RaftStatus): boolean {
    return members.every(({ id }) => id === self || this.peerIdentities.hasHeardFrom(id));
  }
}

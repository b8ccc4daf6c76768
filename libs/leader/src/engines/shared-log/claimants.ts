import type { ReplicaId } from '@quorumkit/raft';
import type { Member } from '@quorumkit/raft/internal';
import type { Claimant } from './log-record.js';

/** The known members of a group that has no member list: this member and the leaders that it has seen. */
export class Claimants {
  private readonly known = new Map<string, Claimant>();
  private list: readonly Member[] = [];

  constructor(self: Claimant) {
    this.register(self);
  }

  /** Returns the same array instance until a new process is seen. */
  get members(): readonly Member[] {
    return this.list;
  }

  get all(): readonly Claimant[] {
    return [...this.known.values()];
  }

  register(claimant: Claimant): void {
    if (this.known.get(claimant.id)?.bootId === claimant.bootId) return;
    this.known.set(claimant.id, claimant);
    this.list = [...this.known.values()]
      .map(({ id, url, priority }): Member => {
        return { id: id as ReplicaId, kind: 'voter', priority, storeId: 0, context: url };
      })
      .sort((left, right) => (left.id < right.id ? -1 : 1));
  }
}

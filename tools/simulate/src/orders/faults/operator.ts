import { LeaderError } from '@quorumkit/leader';
import type { MembershipFaultKind } from '../schedule/order-fault.js';
import type { OrderReplica } from '../store/order-replica.js';
import type { StoreEvent } from '../store/store-events.js';
import type { Store } from '../store/store.js';

const changes = {
  'add learner': { call: 'addLearner', done: 'learner added' },
  promote: { call: 'promote', done: 'member promoted' },
  demote: { call: 'demote', done: 'member demoted' },
  remove: { call: 'remove', done: 'member removed' },
} as const satisfies Record<MembershipFaultKind, { readonly call: string; readonly done: StoreEvent }>;

/**
 * Changes the membership of the order group and destroys disks, within the limits that the group is guaranteed to
 * survive.
 */
export class Operator {
  constructor(private readonly store: Store) {}

  /** Requests a membership change at the leader. A rejected change is skipped. */
  change(kind: MembershipFaultKind, member: string): void {
    const { store } = this;
    const { leader, world } = store;
    if (leader === undefined) return;
    // Removing a voter while another voter has lost its disk could leave no quorum, and that would not be a bug in the
    // group.
    const takesAway = kind === 'remove' || kind === 'demote';
    if (takesAway && leader.raft?.members.some(({ id, storeId }) => this.isLost(id, storeId)) === true) return;
    const { call, done } = changes[kind];
    world.schedule(
      world.now,
      `${kind} ${member}`,
      () => {
        leader.changeMembers(call, member).then(
          () => store.count(done),
          (error: unknown) => {
            if (!(error instanceof LeaderError)) throw error;
            world.note(() => `${kind} ${member}: ${error.message}`);
          },
        );
      },
      leader.process,
    );
  }

  /**
   * Whether the group can survive the loss of the victim's disk: its current leader must have a stable configuration of
   * at least three voters, none of them still recovering.
   */
  canLoseStoreOf(victim: string): boolean {
    const { leader, replicas } = this.store;
    const raft = leader?.raft;
    if (raft === undefined || raft.pendingChange !== undefined || !raft.committedInTerm) return false;
    if (replicas.some((replica) => termOf(replica) > raft.term)) return false;
    if (raft.voters.length < 3 || !raft.voters.some((voter) => voter === victim)) return false;
    if (raft.members.some(({ kind }) => kind === 'returning')) return false;
    return !raft.members.some(({ id, kind, storeId }) => kind === 'voter' && this.isLost(id, storeId));
  }

  /**
   * Whether the replica's disk was replaced: its log store id differs from the one in the group's configuration, or
   * will after its next start.
   */
  private isLost(id: string, storeId: number): boolean {
    return this.store.replica(id).disk.storeId !== storeId;
  }
}

function termOf({ raft, disk }: OrderReplica): number {
  return Math.max(raft?.term ?? 0, disk.term);
}

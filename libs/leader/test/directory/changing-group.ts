import { MembershipRefusedError } from '../../src/primitives/errors/leader-errors.js';
import { type ClusterMember, InMemoryCluster } from '../../src/testing/in-memory-cluster.js';
import { ManualClock } from '../../src/testing/manual-clock.js';
import { leaderOf, outcome } from '../manual-cluster.js';

const idle = { apply: () => 1, snapshot: () => 0, restore: () => undefined };
const passing: readonly unknown[] = ['notCaughtUp', 'changePending', 'notCommittedInTerm', 'noQuorum'];

type Idle = typeof idle;

/** An in-memory group that starts with the members r1, r2 and r3, with helpers for an operator's membership changes. */
export class ChangingGroup {
  readonly clock = new ManualClock(1000);
  readonly cluster = new InMemoryCluster({ stateMachine: () => idle, clock: this.clock });

  static async start(): Promise<ChangingGroup> {
    const group = new ChangingGroup();
    await group.cluster.start();
    await group.leader();
    return group;
  }

  /** Advances the clock until the promise settles. */
  done<T>(promise: Promise<T>): Promise<T> {
    return outcome(this.clock, promise);
  }

  leader(): Promise<ClusterMember<Idle>> {
    return leaderOf(this.clock, this.cluster);
  }

  /** Requests a membership change from the current leader, and retries until the group is ready to accept it. */
  async change(make: (leader: ClusterMember<Idle>) => Promise<void>): Promise<void> {
    for (;;) {
      try {
        await this.done(make(await this.leader()));
        return;
      } catch (error) {
        if (!(error instanceof MembershipRefusedError) || !passing.includes(error.reason)) throw error;
        await this.clock.advance(100);
      }
    }
  }

  /** Starts the member, adds it as a learner, and promotes it to a voter once it has caught up. */
  async join(member: { readonly id: string; readonly url: string; readonly priority: number }): Promise<void> {
    await this.cluster.startMember(member.id);
    await this.change(({ membership }) => membership.addLearner(member));
    await this.change(({ membership }) => membership.promote(member.id));
  }

  /** Adds a new member to the group and returns its id. */
  async grow(): Promise<string> {
    const newcomer = this.cluster.newcomer();
    await this.join(newcomer);
    return newcomer.id;
  }

  /** Removes the member from the group and then kills its process. */
  async retire(id: string): Promise<void> {
    await this.change(({ membership }) => membership.remove(id));
    await this.clock.advance(300);
    await this.cluster.crash(id);
  }
}

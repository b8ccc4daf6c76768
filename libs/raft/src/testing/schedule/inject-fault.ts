import type { Member, MembershipChange } from '../../configuration.js';
import type { Term } from '../../ids.js';
import type { Envelope } from '../../message.js';
import type { SimulatedCluster } from '../simulated-cluster.js';
import { fastDisk } from '../simulated-disk.js';
import { calmNetwork, type NetworkConditions } from '../simulated-network.js';
import type { SimulatedReplica } from '../simulated-replica.js';
import type { Fault, FaultKind, TimedFault, Victim } from './fault.js';
import { OutsideFaults } from './outside-faults.js';

/** Injects the faults of a schedule into a cluster. */
export class FaultInjector {
  /** The number of injected faults of each kind. */
  readonly counts = new Map<FaultKind, number>();
  private readonly outside: OutsideFaults<SimulatedReplica, Envelope>;
  private active = true;

  /** @param normal The network's conditions when no fault is active. */
  constructor(
    private readonly cluster: SimulatedCluster,
    normal: NetworkConditions = calmNetwork,
  ) {
    this.outside = new OutsideFaults(cluster, normal);
  }

  schedule(faults: readonly TimedFault[]): void {
    for (const { atMs, fault } of faults) {
      this.cluster.clock.schedule(atMs, () => {
        if (this.active) this.inject(fault);
      });
    }
  }

  /**
   * Ends all faults. Every process runs, every link works, every disk is fast, and every clock runs at normal speed.
   */
  stop(): void {
    this.active = false;
    this.outside.calmNetwork();
    for (const replica of this.cluster.replicas) {
      replica.disk.conditions = fastDisk;
      replica.clock.setSpeed(1);
      replica.resume();
      replica.start();
    }
  }

  inject(fault: Fault): void {
    this.counts.set(fault.kind, (this.counts.get(fault.kind) ?? 0) + 1);
    switch (fault.kind) {
      case 'slowDisk': {
        const { disk } = this.find(fault.victim);
        disk.conditions = fault.conditions;
        return this.later(fault.forMs, () => (disk.conditions = fastDisk));
      }
      case 'failDisk':
        return this.failDisk(this.find(fault.victim), fault.downMs);
      case 'jumpClock': {
        const victim = this.find(fault.victim);
        victim.clock.jump(fault.byMs);
        return victim.rearmTimer();
      }
      case 'driftClock':
        return this.drift(this.find(fault.victim), fault);
      case 'wrongGone':
        return this.find(fault.victim).give({ kind: 'peerGone', peer: this.find(fault.peer).id });
      case 'nominate':
        return this.hint('nominate', this.find(fault.victim), fault.termOffset);
      case 'forgetLeader':
        for (const victim of fault.victims) this.hint('forgetLeader', this.find(victim), fault.termOffset);
        return;
      case 'transfer': {
        const target = fault.target === undefined ? undefined : this.find(fault.target).id;
        return this.find('leader').give({ kind: 'transferLeadership', target });
      }
      case 'stepDown':
        return this.find('leader').give({ kind: 'stepDown', reason: 'the schedule requests it' });
      case 'loseStore':
        return this.loseStore(this.find(fault.victim), fault.downMs);
      case 'flipBit':
        if (this.canLoseOneStore()) this.find(fault.victim).disk.flipBit(fault.place);
        return;
      case 'changeMembership':
        return this.changeMembership(fault.change, this.find(fault.member));
      default:
        return this.outside.inject(fault);
    }
  }

  private find(victim: Victim): SimulatedReplica {
    return this.outside.find(victim);
  }

  private later(delayMs: number, run: () => void): void {
    this.cluster.clock.after(delayMs, run);
  }

  private loseStore(victim: SimulatedReplica, downMs: number): void {
    if (!this.canLoseOneStore()) return;
    this.cluster.loseStore(victim.id);
    this.later(downMs, () => victim.start());
  }

  /**
   * Returns whether the group can survive the loss of one replica's disk. It must have at least three voters, no member
   * that is still recovering, and no pending membership change. The check uses the leader's configuration, so it
   * returns false if a replica has a higher term: that leader may have been replaced.
   */
  private canLoseOneStore(): boolean {
    const { leader, replicas } = this.cluster;
    if (leader === undefined) return false;
    const { term, members, pendingChange, committedInTerm } = leader.status;
    if (pendingChange !== undefined || !committedInTerm) return false;
    if (replicas.some((replica) => replica.highestTerm > term)) return false;
    const voters = members.filter(({ kind }) => kind === 'voter');
    if (voters.length < 3 || members.some(({ kind }) => kind === 'returning')) return false;
    return !voters.some((voter) => this.isLost(voter));
  }

  /** Returns whether the member has lost its stored log, or will discard it as corrupt at its next start. */
  private isLost({ id, storeId }: Member): boolean {
    const { disk } = this.find(id);
    return disk.storeId !== storeId || disk.isDamaged;
  }

  private changeMembership(kind: MembershipChange['kind'], { id, options }: SimulatedReplica): void {
    // Removing a voter while another voter has lost its disk can leave too few voters to elect a leader, which is not a
    // bug in Raft. The same can happen if the removal waits for a paused leader and a disk is lost in the meantime.
    const { leader } = this.cluster;
    if (kind === 'remove' || kind === 'demote') {
      if (leader === undefined || leader.status.members.some((each) => this.isLost(each))) return;
    }
    const priority = options.voters.find((voter) => voter.id === id)?.priority ?? 1;
    const change = kind === 'addLearner' ? { kind, member: id, priority, context: `at ${id}` } : { kind, member: id };
    this.cluster.changeMembership(this.find('leader').id, change);
  }

  private failDisk(victim: SimulatedReplica, downMs: number): void {
    if (!victim.isUp) return;
    victim.onDiskFailure = () => {
      this.cluster.kill(victim.id);
      this.later(downMs, () => victim.start());
    };
    victim.disk.failNextSync();
  }

  private drift(victim: SimulatedReplica, { speed, forMs }: { readonly speed: number; readonly forMs: number }): void {
    victim.clock.setSpeed(speed);
    victim.rearmTimer();
    this.later(forMs, () => {
      victim.clock.setSpeed(1);
      victim.rearmTimer();
    });
  }

  private hint(kind: 'nominate' | 'forgetLeader', victim: SimulatedReplica, termOffset: number): void {
    const observed = this.cluster.leader ?? victim;
    victim.give({ kind, observedTerm: Math.max(0, (observed.isUp ? observed.status.term : 0) + termOffset) as Term });
  }
}

import type { Addressed, NetworkConditions, SimulatedNetwork } from '../simulated-network.js';
import type { VirtualClock } from '../virtual-clock.js';
import type { Direction, Fault, Victim } from './fault.js';

interface Process {
  readonly id: string;
  readonly isUp: boolean;
  start(): void;
  pause(): void;
  resume(): void;
}

interface Group<P extends Process, E extends Addressed> {
  readonly clock: VirtualClock;
  readonly network: SimulatedNetwork<E>;
  readonly replicas: readonly P[];
  readonly leader: P | undefined;
  replica(id: string): P;
  kill(id: string): void;
}

/**
 * Injects the faults that need no access to a process's internals: kills, pauses and network faults. The processes may
 * be real ones.
 */
export class OutsideFaults<P extends Process, E extends Addressed> {
  private active = true;

  /** @param normal The network's conditions when no fault is active. */
  constructor(
    private readonly cluster: Group<P, E>,
    private readonly normal: NetworkConditions,
  ) {
    cluster.network.conditions = normal;
  }

  /** Restores every link to its normal conditions. */
  calmNetwork(): void {
    this.active = false;
    this.cluster.network.heal();
    this.cluster.network.conditions = this.normal;
  }

  /** @throws RangeError if the fault targets a disk, a clock or the core. */
  inject(fault: Fault): void {
    const { cluster } = this;
    switch (fault.kind) {
      case 'kill':
        return this.kill(this.find(fault.victim), fault.downMs);
      case 'killAll':
        cluster.replicas.forEach((replica, offset) =>
          this.kill(replica, fault.downMs[offset % fault.downMs.length] ?? 0),
        );
        return;
      case 'pause':
        return this.pause(this.find(fault.victim), fault.forMs);
      case 'isolate':
        return this.isolate(this.find(fault.victim), fault.direction, fault.forMs);
      case 'cut':
        return this.blockLink(fault.from, fault.to, fault);
      case 'split':
        return this.split(fault.side, fault.forMs);
      case 'ring':
        return this.partitionIntoRing(fault.forMs);
      case 'heal':
        return cluster.network.heal();
      case 'badNetwork':
        cluster.network.conditions = fault.conditions;
        return this.later(fault.forMs, () => {
          if (this.active) cluster.network.conditions = this.normal;
        });
      case 'badLink':
        return cluster.network.degrade(this.find(fault.from).id, this.find(fault.to).id, fault.conditions, fault.forMs);
      default:
        throw new RangeError(`a fault of the kind ${fault.kind} cannot be made from outside a process`);
    }
  }

  /** Returns a fault's target. `victim` is a replica id, or `leader` (the first replica if there is no leader). */
  find(victim: Victim): P {
    const { cluster } = this;
    if (victim !== 'leader') return cluster.replica(victim);
    const [first] = cluster.replicas;
    if (first === undefined) throw new RangeError('a cluster has replicas');
    return cluster.leader ?? first;
  }

  private later(delayMs: number, run: () => void): void {
    this.cluster.clock.after(delayMs, run);
  }

  private kill(victim: P, downMs: number): void {
    if (!victim.isUp) return;
    this.cluster.kill(victim.id);
    this.later(downMs, () => victim.start());
  }

  private pause(victim: P, forMs: number): void {
    victim.pause();
    this.later(forMs, () => victim.resume());
  }

  private blockLink(
    from: Victim,
    to: Victim,
    { oneWay, forMs }: { readonly oneWay: boolean; readonly forMs: number },
  ): void {
    const [left, right] = [this.find(from).id, this.find(to).id];
    if (oneWay) this.cluster.network.cutOneWay(left, right, forMs);
    else this.cluster.network.cut(left, right, forMs);
  }

  private isolate(victim: P, direction: Direction, forMs: number): void {
    const { network, replicas } = this.cluster;
    for (const other of replicas) {
      if (other === victim) continue;
      if (direction !== 'in') network.cutOneWay(victim.id, other.id, forMs);
      if (direction !== 'out') network.cutOneWay(other.id, victim.id, forMs);
    }
  }

  private split(side: readonly Victim[], forMs: number): void {
    const inside = new Set(side.map((victim) => this.find(victim).id));
    const outside = this.cluster.replicas.map((replica) => replica.id).filter((id) => !inside.has(id));
    this.cluster.network.partition([...inside], outside, forMs);
  }

  private partitionIntoRing(forMs: number): void {
    const { replicas, network } = this.cluster;
    if (replicas.length <= 3) return;
    replicas.forEach((replica, offset) => {
      const opposite = replicas[(offset + Math.floor(replicas.length / 2)) % replicas.length];
      if (opposite !== undefined && opposite !== replica) network.cut(replica.id, opposite.id, forMs);
    });
  }
}

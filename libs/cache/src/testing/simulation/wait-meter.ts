import type { SubscriberLedger } from '../../core/ledger-state.js';
import type { NodeName, SimNetwork } from './sim-network.js';

/** How long the service that owns the data has waited for one caching process during one network partition. */
interface PartitionCost {
  readonly since: number;
  ms: number;
}

/**
 * Sums how long the data-owning service waits for each caching process to acknowledge invalidations while the two are
 * partitioned. This class checks that the total is bounded for each partition. The delay of a single order is checked
 * elsewhere.
 */
export class WaitMeter {
  private readonly costs = new Map<string, PartitionCost>();
  private readonly blockers = new Map<string, NodeName>();
  private sampledAt = 0;

  constructor(
    private readonly network: SimNetwork,
    private readonly costMaxMs: number,
    private readonly report: (detail: string) => void,
  ) {}

  /** Updates the time spent waiting for each partitioned subscriber. Call it after every change of `ledger`. */
  look(ledger: SubscriberLedger, now: number): void {
    for (const [instance, name] of this.blockers) {
      this.add(`${instance}, nothing arriving there`, this.network.cutSince('owner', name), now);
      this.add(`${instance}, nothing arriving from there`, this.network.cutSince(name, 'owner'), now);
    }
    this.sampledAt = now;
    this.blockers.clear();
    for (const { facts, pending, waitingForLeaseEnd } of ledger.sessions.values()) {
      const isWaitedFor =
        waitingForLeaseEnd.length > 0 || [...pending.values()].some(({ waiting }) => waiting.length > 0);
      if (isWaitedFor) this.blockers.set(facts.session.instance, facts.id as NodeName);
    }
  }

  ownerCrashed(): void {
    this.blockers.clear();
  }

  private add(who: string, since: number | undefined, now: number): void {
    if (since === undefined) return;
    const known = this.costs.get(who);
    const cost = known?.since === since ? known : { since, ms: 0 };
    this.costs.set(who, cost);
    const before = cost.ms;
    cost.ms += now - Math.max(this.sampledAt, since);
    if (before <= this.costMaxMs && cost.ms > this.costMaxMs)
      this.report(`orders waited ${cost.ms} ms for ${who} since ${since}; at most ${this.costMaxMs} were promised`);
  }
}

import { logVersionWithCosts } from '@toystore/contracts';
import type { LogVersion } from '../../upgrade/log-version.js';
import type { OrderLedger } from '../ledger/order-ledger.js';
import { Condition } from './condition.js';

/** The minimum time between two queries of the members' versions by a closed gate, in ms. */
const queryIntervalMs = 500;

/** The longest time for which such a query delays a batch, in ms. An unreachable member takes longer to time out. */
const queryWaitMsMax = 100;

/**
 * Decides whether the leader records costs. A replica of an earlier release drops costs at its next snapshot, so the
 * gate stays closed during a rolling upgrade. It never rejects an order: a closed gate only omits the cost.
 */
export class CostGate {
  private queriedAt = -Infinity;

  constructor(
    private readonly ledger: Pick<OrderLedger, 'hasCosts' | 'orderCount'>,
    private readonly logVersion: Pick<LogVersion, 'supportFor' | 'queryMembers'>,
  ) {}

  get isOpen(): boolean {
    if (this.ledger.hasCosts) return true;
    const support = this.logVersion.supportFor(logVersionWithCosts);
    // A new store records costs from its first order, even if one of its members has not started yet.
    return support === 'all' || (support === 'unknown' && this.ledger.orderCount === 0);
  }

  /** Queries the members again, so that the first order after an upgrade does not depend on the next periodic query. */
  async tryToOpen(): Promise<boolean> {
    const now = performance.now();
    if (now - this.queriedAt < queryIntervalMs) return this.isOpen;
    this.queriedAt = now;
    const responded = new Condition();
    void this.logVersion.queryMembers().then(() => responded.notify());
    await responded.wait(now + queryWaitMsMax);
    return this.isOpen;
  }
}

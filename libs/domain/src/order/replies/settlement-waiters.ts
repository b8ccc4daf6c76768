import type { SettledOrder, Verdict } from '../ledger/order-command.js';
import type { OrderStateMachine } from '../ledger/order-state-machine.js';
import { verdictFor } from '../ledger/settlement.js';

interface Waiter {
  readonly key: string;
  readonly fingerprint: string;
  readonly finish: (settlement: Verdict | undefined) => void;
  deadline: number;
  timer: NodeJS.Timeout;
}

export interface SettlementWait {
  readonly key: string;
  readonly fingerprint: string;
  /** The deadline as a `performance.now()` timestamp, in ms. */
  readonly deadline: number;
}

/**
 * Tracks the requests whose orders have no outcome in the log yet. A request completes when this replica applies the
 * outcome, whichever leader proposed it. A leader that is deposed in the meantime therefore still learns the outcome as
 * a follower, and can respond to its shopper.
 */
export class SettlementWaiters {
  private readonly byKey = new Map<string, Set<Waiter>>();

  constructor(private readonly machine: OrderStateMachine) {
    machine.changes$.subscribe((change) => {
      if (change.kind === 'settled') this.finish(change);
      if (change.kind === 'restored') this.recheck();
    });
  }

  get count(): number {
    let count = 0;
    for (const waiters of this.byKey.values()) count += waiters.size;
    return count;
  }

  /** Resolves to the outcome as soon as it is applied, or to undefined if that has not happened by the deadline. */
  wait(request: SettlementWait): Promise<Verdict | undefined> {
    const known = this.machine.ledger.lookup(request.key, request.fingerprint);
    return known.kind === 'finished' ? Promise.resolve(known.settlement) : this.waitForNew(request);
  }

  /**
   * Like `wait`, but skips the costly search for an existing outcome of the order. The caller must have checked, in the
   * same turn of the event loop, that the idempotency key has none.
   */
  waitForNew({ key, fingerprint, deadline }: SettlementWait): Promise<Verdict | undefined> {
    return new Promise((resolve) => {
      const waiter: Waiter = {
        key,
        fingerprint,
        deadline,
        timer: this.timerOf(deadline, () => waiter.finish(undefined)),
        finish: (settlement) => {
          clearTimeout(waiter.timer);
          this.forget(waiter);
          resolve(settlement);
        },
      };
      const waiters = this.byKey.get(key) ?? new Set();
      this.byKey.set(key, waiters.add(waiter));
    });
  }

  /** Stops waiting for the orders with these idempotency keys, which will get no outcome. Callers get undefined. */
  giveUp(keys: readonly string[]): void {
    for (const key of keys) for (const waiter of [...(this.byKey.get(key) ?? [])]) waiter.finish(undefined);
  }

  /** Shortens every wait so that it ends by `deadline`, which is a `performance.now()` timestamp in ms. */
  shortenDeadlines(deadline: number): void {
    for (const waiters of this.byKey.values()) {
      for (const waiter of waiters) {
        if (waiter.deadline <= deadline) continue;
        waiter.deadline = deadline;
        clearTimeout(waiter.timer);
        waiter.timer = this.timerOf(deadline, () => waiter.finish(undefined));
      }
    }
  }

  /** Another leader may have accepted a different order under the same key. Its outcome is not the waiter's. */
  private finish(settled: SettledOrder): void {
    for (const waiter of [...(this.byKey.get(settled.key) ?? [])])
      waiter.finish(verdictFor(settled, waiter.fingerprint));
  }

  private recheck(): void {
    for (const waiter of [...this.byKey.values()].flatMap((waiters) => [...waiters])) {
      const known = this.machine.ledger.lookup(waiter.key, waiter.fingerprint);
      if (known.kind === 'finished') waiter.finish(known.settlement);
    }
  }

  private forget(waiter: Waiter): void {
    const waiters = this.byKey.get(waiter.key);
    waiters?.delete(waiter);
    if (waiters?.size === 0) this.byKey.delete(waiter.key);
  }

  private timerOf(deadline: number, fire: () => void): NodeJS.Timeout {
    return setTimeout(fire, Math.max(0, deadline - performance.now()));
  }
}

import { Logger } from '@nestjs/common';
import { type Election, type Fence, OnDeposed, OnElected } from '@quorumkit/leader';
import type { NotLeader } from '@toystore/contracts';
import { hasLeaderRole } from '../../leader-role/has-leader-role.js';
import type { OrderStateMachine } from '../ledger/order-state-machine.js';
import type { SettlementWaiters } from '../replies/settlement-waiters.js';
import { LeaderTerm, type LeaderTermPorts } from './leader-term.js';
import { SalesBatcher } from './sales-batcher.js';
import { settleIntents } from './settle-intents.js';

/**
 * How long a leader that steps down voluntarily continues to work on its pending orders, in ms. The time is short
 * because the group accepts no orders during it, and the successor can complete the rest.
 */
const drainMs = 30;

/** How long the requests on a deposed leader wait for their outcome to be replicated from the successor, in ms. */
const successionMs = 1_000;

/** The dependencies of `Leadership`, which are shared by all terms in which the replica is the leader. */
export interface LeadershipPorts extends Omit<LeaderTermPorts, 'ledger' | 'logger' | 'onFenced'> {
  readonly machine: OrderStateMachine;
  readonly election: Election;
  readonly waiters: SettlementWaiters;
}

/** Runs a `SalesBatcher`, which processes orders in batches, for each term in which this replica is the leader. */
export class Leadership {
  private readonly logger = new Logger(Leadership.name);
  private isElected = false;
  private current: { readonly sales: SalesBatcher; readonly over: AbortController } | undefined;

  constructor(private readonly ports: LeadershipPorts) {
    ports.machine.changes$.subscribe((change) => {
      if (change.kind === 'settled') this.sales?.settle(change.key);
    });
  }

  /**
   * Whether this replica may accept orders: it is the leader, and its state contains everything that was acknowledged.
   */
  get isServing(): boolean {
    return this.isElected && hasLeaderRole(this.ports.election);
  }

  /** Processes the current term's orders in batches. Undefined while this replica is not the leader. */
  get sales(): SalesBatcher | undefined {
    return this.current?.sales;
  }

  /**
   * The number of orders that this leader is processing and that are not in the log yet. It is 0 if this replica is not
   * the leader.
   */
  get unrecordedCount(): number {
    return this.sales?.unrecordedCount ?? 0;
  }

  /**
   * Builds the response of a replica that is not serving as leader. It reports that nothing was done, and names the
   * leader if one is known.
   */
  notLeader(): NotLeader {
    const { id, leader, leaderUrl, term } = this.ports.election.state();
    const other = leader === id ? undefined : leader;
    const where = other === undefined ? 'It does not know the current leader.' : `The leader is ${other}.`;
    return {
      kind: 'not_leader',
      detail: `Replica ${id} is not the leader in term ${term}. ${where} Nothing was done.`,
      leader: other,
      leaderUrl: other === undefined ? undefined : leaderUrl,
      term,
    };
  }

  /**
   * Starts the work of a new term. The term's first entry has been applied by now, so the state contains everything
   * that earlier leaders acknowledged.
   */
  @OnElected('orders')
  beginTerm({ term: number }: Fence): void {
    this.abort();
    const { logger, ports } = this;
    const { machine, waiters } = ports;
    const over = new AbortController();
    const onFenced = (seen: number): void => this.stepDown({ own: number, seen });
    const term = new LeaderTerm(number, over.signal, { ...ports, ledger: machine.ledger, logger, onFenced });
    const sales = new SalesBatcher(term, (keys) => waiters.giveUp(keys));
    this.current = { sales, over };
    this.isElected = true;
    void settleIntents(term);
    void sales.run();
  }

  /**
   * Stops accepting orders, and completes pending ones for up to `drainMs` while this replica is still the leader. A
   * replica that steps down voluntarily remains the leader until this method resolves.
   *
   * The remaining orders are left to the successor, which recovers their sales from the catalog. Requests that are
   * waiting on this replica then get their outcomes from the replicated log.
   */
  @OnDeposed('orders')
  async endTerm(): Promise<void> {
    const { election, waiters } = this.ports;
    this.isElected = false;
    const drainUntil = performance.now() + drainMs;
    while (this.unrecordedCount > 0 && election.isLeader() && performance.now() < drainUntil) {
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    this.abort();
    waiters.shortenDeadlines(performance.now() + successionMs);
  }

  /** Ends the term's work immediately, and abandons the calls that are in flight. */
  abort(): void {
    this.current?.over.abort();
    this.current = undefined;
  }

  /**
   * Resigns because the catalog has seen a later leader. This replica was deposed without noticing, and cannot complete
   * any order.
   */
  private stepDown({ own, seen }: { readonly own: number; readonly seen: number }): void {
    this.abort();
    this.logger.warn(`This leader of term ${own} steps down, because the catalog has seen term ${seen}.`);
    void this.ports.election.resign(`the catalog has seen term ${seen}`);
  }
}

import { Logger } from '@nestjs/common';
import { LeaderError } from '@quorumkit/leader';
import { keyedOrderOf, type PlaceOrderResult } from '@toystore/contracts';
import {
  fingerprintOf,
  LeaderTerm,
  type OrderReplicaParts,
  type OrderServicePorts,
  type OrderWithDeadline,
  settleIntents,
} from '@toystore/domain/order';

/**
 * Simulates one term of an order leader from an earlier release, in a log without `sales` entries. It commits two
 * entries per order: the request, then its outcome. This tests that the current release can work with such logs.
 */
export class TwoRounds {
  private readonly over = new AbortController();
  private readonly term: LeaderTerm;
  private settling = Promise.resolve();

  constructor(
    number: number,
    private readonly ports: Required<Omit<OrderServicePorts, 'admission'>>,
    private readonly service: OrderReplicaParts,
  ) {
    const { machine, election, catalogCalls: options } = ports;
    const { reachability } = service;
    const onFenced = (): void => void election.resign('the catalog has seen a later term');
    const logger = new Logger(TwoRounds.name);
    this.term = new LeaderTerm(number, this.over.signal, {
      ...ports,
      ledger: machine.ledger,
      options,
      reachability,
      logger,
      onFenced,
    });
    this.settle();
  }

  /** Sends the pending orders to the catalog and commits their outcomes. Call it after a new order is applied. */
  settle(): void {
    this.settling = this.settling.then(() => settleIntents(this.term));
  }

  end(): void {
    this.over.abort();
  }

  async place({ deadline, ...request }: OrderWithDeadline): Promise<PlaceOrderResult> {
    const order = keyedOrderOf({ ...request, fingerprint: fingerprintOf(request) });
    try {
      await this.ports.log.propose({ kind: 'intent', ...order }, { deadline });
    } catch (error) {
      if (!(error instanceof LeaderError)) throw error;
      return { kind: error.definite ? 'no_leader' : 'outcome_unknown', detail: error.message };
    }
    const settlement = await this.service.waiters.wait({ ...order, deadline });
    if (settlement === undefined) return { kind: 'outcome_unknown', detail: 'the intent is open' };
    if (settlement.kind === 'price_refused') return { kind: 'key_reused', detail: 'another fingerprint' };
    return settlement.kind === 'placed'
      ? { kind: 'placed', orderNumber: settlement.number, replayed: false, version: settlement.version }
      : { kind: settlement.reason, detail: 'not sold' };
  }
}

import { Controller, Get, Header, HttpCode, Post, Query } from '@nestjs/common';
import { type Election, type HostedGroup, InjectElection, LeaderGroups } from '@quorumkit/leader';
import { encodeCapture, OrderAudit, orderRoutes } from '@toystore/contracts';
import { Leadership, OrderStateMachine } from '@toystore/domain/order';
import { releaseHold } from './release-hold.js';

/**
 * `GET /audit` summarizes this replica's applied state, for the checks that compare it with the other replicas and the
 * catalog.
 */
@Controller(orderRoutes.audit)
export class AuditController {
  constructor(
    private readonly machine: OrderStateMachine,
    private readonly leadership: Leadership,
    @InjectElection('orders') private readonly election: Election,
    private readonly groups: LeaderGroups,
  ) {}

  /** Exports the complete replicated state of the order service, from which another toy store can be started. */
  @Get('state')
  @Header('content-type', 'application/octet-stream')
  state(): Uint8Array {
    return (this.groups.find('orders') as HostedGroup).exportState();
  }

  /**
   * Ends the hold `id`, and responds with the figures and the state at that moment, so that no order waits for the
   * download. This method must stay synchronous, or a sale could precede the capture.
   */
  @Post('capture')
  @HttpCode(200)
  @Header('content-type', 'application/octet-stream')
  capture(@Query('id') id?: string): Uint8Array {
    releaseHold(this.leadership, id);
    return encodeCapture({ audit: this.audit(), state: this.state() });
  }

  /** This method is synchronous, so that all figures describe the same moment. */
  @Get()
  audit(): OrderAudit {
    const { id, role, term, leader, lastLogIndex, commitIndex, appliedIndex } = this.election.state();
    const { ledger } = this.machine;
    return {
      replica: id,
      role,
      term,
      leader: leader ?? null,
      lastLogIndex,
      commitIndex,
      appliedIndex,
      orders: ledger.orderCount,
      // Despite its name, this field counts all orders that are not recorded yet, including those in flight.
      openIntents: ledger.legacy.openCount + this.unrecordedCount(role),
      settledThrough: ledger.legacy.settledThrough,
      hash: ledger.hash,
      soldDigest: ledger.soldDigest,
      soldByProduct: ledger.soldByProduct().map(({ name, quantity }) => ({ name, quantity })),
    };
  }

  /**
   * Counts the orders that the leader is processing and that are not in the log yet. A newly elected leader does not
   * yet know what its predecessors have sold, so it counts those possible sales as one order.
   */
  private unrecordedCount(role: string): number {
    const isNewlyElected = role === 'leader' && this.leadership.sales === undefined;
    return isNewlyElected ? 1 : this.leadership.unrecordedCount;
  }
}

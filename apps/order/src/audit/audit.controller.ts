import { Controller, Get, Header } from '@nestjs/common';
import { type Election, InjectElection, LeaderGroups } from '@quorumkit/leader';
import { OrderAudit, orderRoutes } from '@toystore/contracts';
import { Leadership, OrderStateMachine } from '@toystore/domain/order';

/** `GET /audit`: what this replica's applied state holds, for the checks that compare replicas and catalog. */
@Controller(orderRoutes.audit)
export class AuditController {
  constructor(
    private readonly machine: OrderStateMachine,
    private readonly leadership: Leadership,
    @InjectElection('orders') private readonly election: Election,
    private readonly groups: LeaderGroups,
  ) {}

  /** Everything that the group has come to, for another store to go on from. */
  @Get('state')
  @Header('content-type', 'application/octet-stream')
  state(): Uint8Array | undefined {
    return this.groups.find('orders')?.exportState();
  }

  /** Read in one turn, so that all figures are of one moment. */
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
      openIntents: ledger.openCount + this.unrecordedCount(role),
      settledThrough: ledger.settledThrough,
      hash: ledger.hash,
      soldDigest: ledger.soldDigest,
      soldByProduct: ledger.soldByProduct().map(({ name, quantity }) => ({ name, quantity })),
    };
  }

  /** Orders that only the leader knows of. One that has just been elected does not know yet what others have sold. */
  private unrecordedCount(role: string): number {
    return role === 'leader' && this.leadership.sales === undefined ? 1 : this.leadership.unrecordedCount;
  }
}

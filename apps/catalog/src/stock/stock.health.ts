import { Injectable, type OnModuleInit } from '@nestjs/common';
import { LeaderHealthIndicator } from '@quorumkit/leader';
import { CatalogEpoch, CatalogLeadership, StockStateMachine } from '@toystore/domain/catalog';
import { Readiness, type ReadinessResult } from '@toystore/service';

/** The catalog's checks in `/health/ready`. */
@Injectable()
export class StockHealth implements OnModuleInit {
  constructor(
    private readonly readiness: Readiness,
    private readonly groupHealth: LeaderHealthIndicator,
    private readonly epoch: CatalogEpoch,
    private readonly leadership: CatalogLeadership,
    private readonly machine: StockStateMachine,
  ) {}

  onModuleInit(): void {
    this.readiness.register('log', () => this.checkLog());
  }

  private checkLog(): ReadinessResult {
    const [group] = this.groupHealth.check({ group: 'catalog' });
    const blocker = group?.obstacle?.why;
    // A catalog that cannot write sells nothing, but it still serves reads.
    if (this.epoch.isOpen) return blocker === undefined ? { ready: true } : { ready: true, lacks: blocker };
    // A stand-by that is up to date is as ready as the leader.
    if (this.leadership.hasStandbys && group?.ready === true && this.machine.ledger.isLoaded) return { ready: true };
    return { ready: false, reason: blocker ?? 'the log is not applied yet' };
  }
}

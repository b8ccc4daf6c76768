import { Injectable, type OnModuleInit } from '@nestjs/common';
import { LeaderHealthIndicator } from '@quorumkit/leader';
import { Leadership } from '@toystore/domain/order';
import { Readiness, type ReadinessResult } from '@toystore/service';

/** The replica's checks in `/health/ready`. */
@Injectable()
export class OrdersHealth implements OnModuleInit {
  constructor(
    private readonly readiness: Readiness,
    private readonly groupHealth: LeaderHealthIndicator,
    private readonly leadership: Leadership,
  ) {}

  onModuleInit(): void {
    this.readiness.register('orders', () => this.checkGroup());
    this.readiness.register('sales', () => this.checkSales());
  }

  /**
   * Checks the replica's membership in the group. Readiness does not depend on whether it is the leader or a follower.
   */
  private checkGroup(): ReadinessResult {
    const [group] = this.groupHealth.check({ group: 'orders' });
    return group?.obstacle === null
      ? { ready: true }
      : { ready: false, reason: group?.obstacle.why ?? 'it has no group' };
  }

  /**
   * A leader that cannot reach the catalog stays ready. It can still look up orders, and no other replica could sell
   * either.
   */
  private checkSales(): ReadinessResult {
    const { sales } = this.leadership;
    return sales?.isOpen === false
      ? { ready: true, lacks: sales.mismatch ?? 'it leads, and has no session with the catalog' }
      : { ready: true };
  }
}

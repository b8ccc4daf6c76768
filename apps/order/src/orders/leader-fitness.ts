import { Inject, Injectable } from '@nestjs/common';
import { FitToLead } from '@quorumkit/leader';
import { CatalogClient } from '@toystore/contracts';
import { LogVersion } from '@toystore/domain/upgrade';
import { ORDER_LIMITS, type OrderLimits } from './domain.providers.js';

/**
 * The checks that decide whether this replica is fit to lead. A replica that cannot place orders leaves leadership to
 * one that can.
 */
@Injectable()
export class LeaderFitness {
  constructor(
    private readonly catalog: CatalogClient,
    @Inject(ORDER_LIMITS) private readonly limits: OrderLimits,
    private readonly logVersion: LogVersion,
  ) {}

  @FitToLead('orders')
  noMemberIsTooOld(): boolean {
    return this.logVersion.readiness.ready;
  }

  @FitToLead('orders')
  async catalogResponds(): Promise<boolean> {
    const reply = await this.catalog.audit({ products: false, deadlineMs: this.limits.catalogCalls.probeTimeoutMs });
    return reply.kind === 'audit';
  }
}

import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable, type OnModuleInit } from '@nestjs/common';
import { LeaderGroups, TransferFailedError } from '@quorumkit/leader';
import { SettlementWaiters } from '@toystore/domain/order';
import { BeforeShutdown, JsonLogger } from '@toystore/service';

/** How long a former leader waits for its successor to settle the pending orders, in ms. */
const successionMsMax = 1_200;
const pollMs = 10;

/**
 * Transfers leadership at shutdown while this replica still accepts requests. The successor settles the pending orders,
 * and this replica must receive those log entries to respond to its callers.
 */
@Injectable()
export class HandOver implements OnModuleInit {
  constructor(
    private readonly groups: LeaderGroups,
    private readonly waiters: SettlementWaiters,
    private readonly beforeShutdown: BeforeShutdown,
    private readonly logger: JsonLogger,
  ) {}

  onModuleInit(): void {
    this.beforeShutdown.add('hand leadership over', () => this.run());
  }

  private async run(): Promise<void> {
    await this.groups.find('orders')?.handOver((what, error) => {
      // A failed transfer is normal for the last running replica when the whole toy store shuts down.
      if (error instanceof TransferFailedError) this.logger.log('stopping as leader, because no replica took over');
      else this.logger.warn(`${what}: ${String(error)}`);
    });
    const deadline = performance.now() + successionMsMax;
    while (this.waiters.count > 0 && performance.now() < deadline) await sleep(pollMs);
  }
}

import { Controller, Delete, HttpCode, Post, Query } from '@nestjs/common';
import { orderRoutes } from '@toystore/contracts';
import { Leadership } from '@toystore/domain/order';
import { ProblemError } from '@toystore/service';
import { releaseHold } from './release-hold.js';

/** How long `/audit/hold` may pause orders. With a longer pause, waiting orders would reach their deadline. */
const holdMsMax = 5_000;

/**
 * `/audit/hold` pauses orders, so that the order log and the stock can be read in a consistent state. Each `id` has its
 * own hold. Calls without an `id` share one.
 */
@Controller(orderRoutes.hold)
export class HoldController {
  constructor(private readonly leadership: Leadership) {}

  @Post()
  @HttpCode(204)
  async hold(@Query('id') id?: string): Promise<void> {
    const { sales } = this.leadership;
    if (sales === undefined)
      throw new ProblemError('unavailable', 'This replica is not the leader. Nothing was changed.');
    if (!(await sales.hold(holdMsMax, id)))
      throw new ProblemError(
        'unavailable',
        `Pending sales were not committed to the order log within ${holdMsMax / 1000} s, because the catalog or a majority of the replicas does not respond. Orders are no longer on hold.`,
      );
  }

  /**
   * Resumes the paused orders. Responds with 409 if they have already resumed, because the data that the caller read
   * during the pause may then be inconsistent.
   */
  @Delete()
  @HttpCode(204)
  release(@Query('id') id?: string): void {
    releaseHold(this.leadership, id);
  }
}

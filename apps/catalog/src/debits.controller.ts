import { Body, Controller, HttpCode, Post, Res } from '@nestjs/common';
import { formatMinimumVersion } from '@quorumkit/cache';
import { catalogRoutes, DebitBatch, type DebitResults, headerNames, unreachable } from '@toystore/contracts';
import { ProblemError, type ReplyHeaders, type StreamedRoutes } from '@toystore/service';
import { CatalogEpoch, CatalogLeadership, TakeDebits, type TakenDebits } from '@toystore/domain/catalog';
import { CatalogMetrics } from './catalog-metrics.js';
import { refuseOnStandBy } from './leader.guard.js';
import { openEpoch } from './open-epoch.js';
import { repeatLater } from './repeat-later.js';

/** `POST /debits`, for intents, which only earlier releases write into the order log. */
@Controller(catalogRoutes.debits)
export class DebitsController {
  readonly streamed: StreamedRoutes = {
    [`POST ${catalogRoutes.debits}`]: ({ message, reply }) => {
      refuseOnStandBy(this.leadership);
      return this.debit(message(DebitBatch), reply);
    },
  };

  constructor(
    private readonly takeDebits: TakeDebits,
    private readonly epoch: CatalogEpoch,
    private readonly leadership: CatalogLeadership,
    private readonly metrics: CatalogMetrics,
  ) {}

  @Post()
  @HttpCode(200)
  async debit(
    @Body() { term, settledThrough, debits }: DebitBatch,
    @Res({ passthrough: true }) reply: ReplyHeaders,
  ): Promise<DebitResults> {
    openEpoch(this.epoch);
    const request = {
      term,
      settledThrough,
      debits: debits.map(({ intent, name, quantity }) => ({ intent, name, quantity })),
    };
    const taken = await this.takeDebits.take(request).catch((error: unknown): TakenDebits => {
      throw repeatLater('The debits are not recorded yet', error, this.leadership);
    });
    switch (taken.kind) {
      case 'answered':
        reply.header(headerNames.minCatalogSeq, formatMinimumVersion(taken.version));
        return { results: taken.answers.map(({ intent, outcome, costCents }) => ({ intent, outcome, costCents })) };
      case 'fenced':
        this.metrics.batchFenced();
        throw new ProblemError('stale-fence', `A leader of term ${taken.term} has sent debits; term ${term} is over.`, {
          extensions: { term: taken.term },
        });
      default:
        return unreachable(taken);
    }
  }
}

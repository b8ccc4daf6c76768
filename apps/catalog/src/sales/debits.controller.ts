import { Body, Controller, HttpCode, Post, Res } from '@nestjs/common';
import { formatMinimumVersion } from '@quorumkit/cache';
import { catalogRoutes, DebitBatch, type DebitResults, headerNames } from '@toystore/contracts';
import type { FastifyReply } from 'fastify';
import { SalesService } from './sales.service.js';

/**
 * `POST /debits` debits the stock for orders that are already in the order service's log. The order leader calls it to
 * settle the intents that a log of release 0.1.0 has left open.
 */
@Controller(catalogRoutes.debits)
export class DebitsController {
  constructor(private readonly sales: SalesService) {}

  @Post()
  @HttpCode(200)
  async debit(@Body() batch: DebitBatch, @Res({ passthrough: true }) reply: FastifyReply): Promise<DebitResults> {
    const { answers, version } = await this.sales.debit(batch);
    void reply.header(headerNames.minCatalogSeq, formatMinimumVersion(version));
    return { results: answers.map(({ intent, outcome, costCents }) => ({ intent, outcome, costCents })) };
  }
}

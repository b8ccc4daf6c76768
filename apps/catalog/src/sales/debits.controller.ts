import { Body, Controller, HttpCode, Post, Res } from '@nestjs/common';
import { formatMinimumVersion } from '@quorumkit/cache';
import { catalogRoutes, DebitBatch, type DebitResults, headerNames } from '@toystore/contracts';
import type { FastifyReply } from 'fastify';
import { SalesService } from './sales.service.js';

/**
 * `POST /debits` debits the stock for intents: orders that were logged before their sale, as only earlier releases do.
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

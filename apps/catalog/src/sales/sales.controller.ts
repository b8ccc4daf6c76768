import { Body, Controller, Headers, HttpCode, Post, Res } from '@nestjs/common';
import { formatMinimumVersion } from '@quorumkit/cache';
import {
  catalogRoutes,
  headerNames,
  LogVersionRequest,
  parseMaxPrices,
  type SaleResults,
  SalesBatch,
  SessionRequest,
  type SessionView,
} from '@toystore/contracts';
import { ProblemError } from '@toystore/service';
import type { FastifyReply } from 'fastify';
import { SalesService } from './sales.service.js';

/**
 * The routes through which the order leader deducts stock, over HTTP or a persistent stream. It first opens a sales
 * session for its Raft term, which fences off earlier leaders. The field `till` is the id of that session.
 */
@Controller()
export class SalesController {
  constructor(private readonly sales: SalesService) {}

  /**
   * The response lists the sales that an earlier leader may not have recorded in the order log, as `open`. Their
   * numbers start at `first`.
   */
  @Post(catalogRoutes.sessions)
  @HttpCode(200)
  async open(@Body() { term }: SessionRequest, @Res({ passthrough: true }) reply: FastifyReply): Promise<SessionView> {
    const { till, first, open: openSales, version } = await this.sales.openSession(term);
    void reply.header(headerNames.minCatalogSeq, formatMinimumVersion(version));
    return { till, first, open: [...openSales] };
  }

  @Post(catalogRoutes.sales)
  @HttpCode(200)
  async sell(
    @Body() batch: SalesBatch,
    @Headers(headerNames.maxPrices) limits: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SaleResults> {
    const maxPrices = parseMaxPrices(limits, batch.orders.length);
    if (maxPrices === undefined)
      throw new ProblemError(
        'bad-request',
        'Max-Prices must have one entry for each order. This request sold nothing.',
      );
    const { results, version } = await this.sales.sell(batch, maxPrices);
    void reply.header(headerNames.minCatalogSeq, formatMinimumVersion(version));
    return { results: [...results] };
  }

  /**
   * Raises the log format version. The order leader calls this before it first uses a field that needs that version.
   */
  @Post(catalogRoutes.logVersion)
  @HttpCode(204)
  raiseLogVersion(@Body() { version }: LogVersionRequest): Promise<void> {
    return this.sales.raiseLogVersion(version);
  }
}

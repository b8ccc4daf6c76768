import { Body, Controller, Headers, HttpCode, Post, Res } from '@nestjs/common';
import { formatMinimumVersion } from '@quorumkit/cache';
import {
  catalogRoutes,
  headerNames,
  internalSaleViews,
  LogVersionRequest,
  type SaleResults,
  SalesBatch,
  SessionRequest,
  type SessionView,
} from '@toystore/contracts';
import type { FastifyReply } from 'fastify';
import { SalesService } from './sales.service.js';

/**
 * The routes through which the leader of the order replicas opens a sales session and debits the stock in it, over HTTP
 * or on a stream.
 */
@Controller()
export class SalesController {
  constructor(private readonly sales: SalesService) {}

  @Post(catalogRoutes.sessions)
  @HttpCode(200)
  async open(
    @Body() { term }: SessionRequest,
    @Headers(headerNames.logVersion) rawVersion: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SessionView> {
    const { till, first, open, version } = await this.sales.openSession(term);
    void reply.header(headerNames.minCatalogSeq, formatMinimumVersion(version));
    return { till, first, open: internalSaleViews(open, rawVersion) };
  }

  @Post(catalogRoutes.sales)
  @HttpCode(200)
  async sell(
    @Body() batch: SalesBatch,
    @Headers(headerNames.logVersion) rawVersion: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SaleResults> {
    const { results, version } = await this.sales.sell(batch);
    void reply.header(headerNames.minCatalogSeq, formatMinimumVersion(version));
    return { results: internalSaleViews(results, rawVersion) };
  }

  /** The order leader calls this route before it sends the first order with a field that earlier releases lack. */
  @Post(catalogRoutes.logVersion)
  @HttpCode(204)
  raiseLogVersion(@Body() { version }: LogVersionRequest): Promise<void> {
    return this.sales.raiseLogVersion(version);
  }
}

import { Body, Controller, HttpCode, Post, Res } from '@nestjs/common';
import { formatMinimumVersion } from '@quorumkit/cache';
import {
  catalogRoutes,
  headerNames,
  LogVersionRequest,
  type SaleResults,
  SalesBatch,
  SessionRequest,
  type SessionView,
} from '@toystore/contracts';
import type { FastifyReply } from 'fastify';
import { SalesService } from './sales.service.js';

/** The leader of the order group opens a session and sells in it, over HTTP or on a stream. */
@Controller()
export class SalesController {
  constructor(private readonly sales: SalesService) {}

  @Post(catalogRoutes.sessions)
  @HttpCode(200)
  async open(@Body() { term }: SessionRequest, @Res({ passthrough: true }) reply: FastifyReply): Promise<SessionView> {
    const { till, first, open, version } = await this.sales.openSession(term);
    void reply.header(headerNames.minCatalogSeq, formatMinimumVersion(version));
    return { till, first, open: [...open] };
  }

  @Post(catalogRoutes.sales)
  @HttpCode(200)
  async sell(@Body() batch: SalesBatch, @Res({ passthrough: true }) reply: FastifyReply): Promise<SaleResults> {
    const { outcomes, version } = await this.sales.sell(batch);
    void reply.header(headerNames.minCatalogSeq, formatMinimumVersion(version));
    return { results: outcomes.map((outcome) => ({ outcome })) };
  }

  /** Called before the first order with a field that earlier releases do not know. */
  @Post(catalogRoutes.logVersion)
  @HttpCode(204)
  raiseLogVersion(@Body() { version }: LogVersionRequest): Promise<void> {
    return this.sales.raiseLogVersion(version);
  }
}

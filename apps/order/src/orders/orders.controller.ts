import { Body, Controller, Get, Headers, HttpCode, Param, Post, Query, Res } from '@nestjs/common';
import {
  headerNames,
  InternalOrderBody,
  type OrderNumber,
  type OrderPlacedView,
  orderRoutes,
  type OrdersPage,
  type OrderView,
  parseDeadlineMs,
  placedView,
  writePlacedHeaders,
} from '@toystore/contracts';
import type { FastifyReply } from 'fastify';
import { OrdersPageQuery, ParseOrderNumberPipe, requireDeadline, requireKey, requireMaxCost } from './order-params.js';
import { OrdersService } from './orders.service.js';

/** The routes that place and find orders. The frontend calls them over HTTP or a persistent multiplexed connection. */
@Controller(orderRoutes.orders)
export class OrdersController {
  constructor(private readonly orders: OrdersService) {}

  /** The handler parses the headers itself, so that an invalid body is reported before an invalid header. */
  @Post()
  @HttpCode(200)
  async place(
    @Body() order: InternalOrderBody,
    @Headers(headerNames.idempotencyKey) key: string | undefined,
    @Headers(headerNames.maxCost) maxCost: string | undefined,
    @Headers(headerNames.deadlineMs) deadline: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<OrderPlacedView> {
    const request = { key: requireKey(key), maxCostCents: requireMaxCost(maxCost), ...order };
    const placed = await this.orders.place(request, requireDeadline(deadline));
    void reply.headers(writePlacedHeaders(placed));
    return placedView(placed);
  }

  @Get()
  page(@Query() { after, limit }: OrdersPageQuery): OrdersPage {
    return this.orders.page(after, limit);
  }

  /** A lookup ignores an invalid `Deadline-Ms` header. */
  @Get(':number')
  find(
    @Param('number', ParseOrderNumberPipe) number: OrderNumber,
    @Headers(headerNames.deadlineMs) deadline: string | undefined,
  ): Promise<OrderView> {
    return this.orders.find(number, parseDeadlineMs(deadline));
  }
}

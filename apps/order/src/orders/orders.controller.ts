import { Body, Controller, Get, Headers, HttpCode, Param, Post, Query, Res } from '@nestjs/common';
import {
  computedOf,
  describeKeyProblem,
  headerNames,
  InternalOrderBody,
  type OrderPlacedView,
  orderRoutes,
  OrdersPage,
  ordersPerPageMax,
  OrderView,
  parseDeadlineMs,
  parseIdempotencyKey,
  parseOrderNumber,
  writePlacedHeaders,
} from '@toystore/contracts';
import { ProblemError } from '@toystore/service';
import type { FastifyReply } from 'fastify';
import { OrdersService } from './orders.service.js';

/** The deadline of an order without a `Deadline-Ms` header, in ms. */
const deadlineMsDefault = 10_000;

/** The routes that place and find orders. The frontend calls them over HTTP or a persistent multiplexed connection. */
@Controller(orderRoutes.orders)
export class OrdersController {
  constructor(private readonly orders: OrdersService) {}

  @Post()
  @HttpCode(200)
  async place(
    @Body() order: InternalOrderBody,
    @Headers(headerNames.idempotencyKey) rawKey: string | undefined,
    @Headers(headerNames.deadlineMs) rawDeadline: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<OrderPlacedView> {
    const key = parseIdempotencyKey(rawKey);
    if (key === undefined)
      throw new ProblemError('invalid-idempotency-key', `${describeKeyProblem(rawKey)} Nothing was placed.`);
    const deadlineMs = rawDeadline === undefined ? deadlineMsDefault : parseDeadlineMs(rawDeadline);
    if (deadlineMs === undefined)
      throw new ProblemError('bad-request', 'The Deadline-Ms header must be a whole number of milliseconds.');
    const placed = await this.orders.place({ key, ...order }, deadlineMs);
    void reply.headers(writePlacedHeaders(placed));
    return { order_number: placed.orderNumber, ...computedOf(placed) };
  }

  @Get()
  page(@Query('after') rawAfter: unknown, @Query('limit') rawLimit: unknown): OrdersPage {
    const after = rawAfter === undefined || rawAfter === '-1' ? -1 : parseOrderNumber(rawAfter);
    const limit = rawLimit === undefined ? ordersPerPageMax : parseOrderNumber(rawLimit);
    if (after === undefined) throw badQuery('after', 'an order number, or -1 for all');
    if (limit === undefined || limit < 1) throw badQuery('limit', `a whole number from 1 to ${ordersPerPageMax}`);
    return this.orders.page(after, limit);
  }

  @Get(':number')
  async find(
    @Param('number') rawNumber: string,
    @Headers(headerNames.deadlineMs) rawDeadline: string | undefined,
  ): Promise<OrderView> {
    const number = parseOrderNumber(rawNumber);
    if (number === undefined)
      throw new ProblemError('bad-request', 'An order number is written in plain decimal digits, such as 0 or 17.');
    return this.orders.find(number, parseDeadlineMs(rawDeadline));
  }
}

function badQuery(parameter: string, wanted: string): ProblemError {
  return new ProblemError('bad-request', `The query parameter ${parameter} must be ${wanted}.`);
}

import { randomUUID } from 'node:crypto';
import { Body, Controller, Get, Headers, HttpCode, Param, Post, Query, Req, Res } from '@nestjs/common';
import { ApiHeader, ApiOkResponse, ApiOperation, ApiParam, ApiTags } from '@nestjs/swagger';
import {
  describeKeyProblem,
  headerNames,
  idempotencyKeySchema,
  IncludeQuery,
  OrderAnswer,
  OrderPlacedAnswer,
  parseIdempotencyKey,
  PlaceOrderBody,
  publicOrderView,
  publicPlacedView,
  writePlacedHeaders,
} from '@toystore/contracts';
import { annotateRequest, ProblemError } from '@toystore/service';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { ApiProblems } from '../docs/api-problems.decorator.js';
import { OrderParams } from './order-params.js';
import { OrdersService } from './orders.service.js';

@ApiTags('orders')
@Controller('orders')
export class OrdersController {
  constructor(private readonly orders: OrdersService) {}

  @Post()
  @HttpCode(200)
  @ApiOperation({
    summary: 'Place an order',
    description:
      'Responds once the order is durable on a majority of the replicas. A retry with the same `Idempotency-Key` is safe at any time: the order is placed at most once, and the retry returns the original result. 503 means that nothing was placed. 504 means that the order may have been placed.',
  })
  @ApiHeader({
    name: 'Idempotency-Key',
    required: false,
    schema: idempotencyKeySchema,
    description:
      'A structured string (RFC 9651) of 1–255 characters, or 1–255 visible ASCII characters without quotes. `"k"` and `k` are the same key. If the header is missing, the store generates a key and returns it in the response.',
  })
  @ApiOkResponse({ type: OrderPlacedAnswer })
  @ApiProblems(
    'validation-failed',
    'malformed-json',
    'invalid-idempotency-key',
    'insufficient-stock',
    'unknown-product',
    'payload-too-large',
    'unsupported-media-type',
    'key-reused',
    'overloaded',
    'bad-gateway',
    'no-leader',
    'unavailable',
    'outcome-unknown',
  )
  async place(
    @Body() order: PlaceOrderBody,
    @Headers(headerNames.idempotencyKey) rawKey: string | undefined,
    @Query() query: IncludeQuery,
    @Req() request: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<OrderPlacedAnswer> {
    const key = rawKey === undefined ? randomUUID() : parseIdempotencyKey(rawKey);
    if (key === undefined)
      throw new ProblemError('invalid-idempotency-key', `${describeKeyProblem(rawKey)} Nothing was placed.`);
    const placed = await this.orders.place({ key, ...order }, (facts) => annotateRequest(request, facts));
    void reply.headers({ [headerNames.idempotencyKey]: key, ...writePlacedHeaders(placed) });
    return { data: publicPlacedView(placed, query) };
  }

  @Get(':number')
  @ApiOperation({ summary: 'Look up an order', description: 'The lookup finds every acknowledged order.' })
  @ApiParam({
    name: 'number',
    example: 0,
    schema: { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER },
  })
  @ApiOkResponse({ type: OrderAnswer })
  @ApiProblems('order-not-found', 'overloaded', 'bad-gateway', 'no-leader')
  async find(
    @Param() { number }: OrderParams,
    @Query() query: IncludeQuery,
    @Req() request: FastifyRequest,
  ): Promise<OrderAnswer> {
    const order = await this.orders.find(number, (facts) => annotateRequest(request, facts));
    return { data: publicOrderView(order, query) };
  }
}

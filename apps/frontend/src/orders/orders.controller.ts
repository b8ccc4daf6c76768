import { randomUUID } from 'node:crypto';
import { Body, Controller, Get, Headers, HttpCode, Param, Post, Req, Res } from '@nestjs/common';
import { ApiHeader, ApiOkResponse, ApiOperation, ApiParam, ApiTags } from '@nestjs/swagger';
import {
  contentOf,
  describeKeyProblem,
  headerNames,
  idempotencyKeySchema,
  OrderAnswer,
  OrderPlacedAnswer,
  parseIdempotencyKey,
  parseOrderNumber,
  PlaceOrderBody,
  unreachable,
  writePlacedHeaders,
  writeRefusal,
} from '@toystore/contracts';
import { annotateRequest, type AnyRequest, ProblemError, type ReplyHeaders } from '@toystore/service';
import { ApiProblems } from '../docs/api-problems.decorator.js';
import { LookUpOrder, SubmitOrder } from '@toystore/domain/frontend';
import { CatalogReader } from '../products/catalog-reader.js';
import { unknownProduct } from '../products/unknown-product.js';
import { OrderMetrics } from './order-metrics.js';

/** How long to wait before an order is looked up again, ms. */
const retryAfterMs = 1_000;

@ApiTags('orders')
@Controller('orders')
export class OrdersController {
  constructor(
    private readonly submitOrder: SubmitOrder,
    private readonly lookUpOrder: LookUpOrder,
    private readonly metrics: OrderMetrics,
    private readonly catalog: CatalogReader,
  ) {}

  @Post()
  @HttpCode(200)
  @ApiOperation({
    summary: 'Place an order',
    description:
      'Answers once the order is durable on a majority of the replicas. With the same `Idempotency-Key` it may be sent again at any time: it is placed once at most, and the answer is the first one. 503 means that nothing was placed; 504 that it may have been.',
  })
  @ApiHeader({
    name: 'Idempotency-Key',
    required: false,
    schema: idempotencyKeySchema,
    description:
      'A structured string (RFC 9651) of 1–255 characters, or as many visible ASCII characters without quotes: `"k"` and `k` are one key. Made when it is missing; the answer has it',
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
    @Req() request: AnyRequest,
    @Res({ passthrough: true }) reply: ReplyHeaders,
  ): Promise<OrderPlacedAnswer> {
    const key = rawKey === undefined ? randomUUID() : parseIdempotencyKey(rawKey);
    if (key === undefined)
      throw new ProblemError('invalid-idempotency-key', `${describeKeyProblem(rawKey)} Nothing was placed.`);
    const startedAt = performance.now();
    const settled = await this.submitOrder.execute({ ...order, key });
    this.metrics.record(settled, performance.now() - startedAt);
    const { outcome, attempts, leader } = settled;
    annotateRequest(request, { outcome: outcome.kind, leader: leader?.id, term: leader?.term, attempts });
    if (outcome.kind !== 'placed') {
      const extra = { headers: { [headerNames.idempotencyKey]: key } };
      const similar = outcome.kind === 'unknown_product' ? await this.catalog.similarTo(order.name) : undefined;
      throw similar === undefined
        ? ProblemError.of(writeRefusal(outcome), extra)
        : unknownProduct(order.name, similar, extra);
    }
    reply.headers({ [headerNames.idempotencyKey]: key, ...writePlacedHeaders(outcome) });
    return { data: { order_number: outcome.orderNumber } };
  }

  @Get(':number')
  @ApiOperation({ summary: 'One order', description: 'Every acknowledged order is found.' })
  @ApiParam({
    name: 'number',
    example: 0,
    schema: { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER },
  })
  @ApiOkResponse({ type: OrderAnswer })
  @ApiProblems('order-not-found', 'overloaded', 'bad-gateway', 'no-leader')
  async find(@Param('number') rawNumber: string, @Req() request: AnyRequest): Promise<OrderAnswer> {
    const number = parseOrderNumber(rawNumber);
    if (number === undefined) throw new ProblemError('order-not-found', 'Order numbers are 0, 1, 2, …');
    const { found, attempts, leader } = await this.lookUpOrder.execute(number);
    annotateRequest(request, { leader: leader?.id, term: leader?.term, attempts });
    switch (found.kind) {
      case 'order':
        return { data: { number: found.order.number, ...contentOf(found.order) } };
      case 'absent':
        throw new ProblemError('order-not-found', `There is no order ${number}.`);
      case 'overloaded':
        throw new ProblemError('overloaded', 'Too many requests are waiting here. Try again.', {
          retryAfterMs,
        });
      case 'no_leader':
        throw new ProblemError('no-leader', 'No leader could be reached in time. Try again.', {
          retryAfterMs,
        });
      default:
        return unreachable(found);
    }
  }
}

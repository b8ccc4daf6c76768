import { Body, Controller, Headers, HttpCode, Post, Res } from '@nestjs/common';
import {
  describeKeyProblem,
  headerNames,
  InternalOrderBody,
  type OrderPlacedView,
  orderRoutes,
  parseDeadlineMs,
  parseIdempotencyKey,
  writePlacedHeaders,
  writeRefusal,
} from '@toystore/contracts';
import { PlaceOrder } from '@toystore/domain/order';
import { ProblemError, type ReplyHeaders, type StreamedRoutes } from '@toystore/service';

/** How long a caller waits that does not say, ms. */
const deadlineMsDefault = 10_000;

export const placeOrderRoute = `POST ${orderRoutes.orders}`;

/** The leader's `POST /orders`, by HTTP and on streams. */
@Controller(orderRoutes.orders)
export class PlaceOrderController {
  readonly streamed: StreamedRoutes = {
    [placeOrderRoute]: ({ message, headers, reply }) =>
      this.place(
        message(InternalOrderBody),
        headers[headerNames.idempotencyKey],
        headers[headerNames.deadlineMs],
        reply,
      ),
  };

  constructor(private readonly placeOrder: PlaceOrder) {}

  @Post()
  @HttpCode(200)
  async place(
    @Body() order: InternalOrderBody,
    @Headers(headerNames.idempotencyKey) rawKey: string | undefined,
    @Headers(headerNames.deadlineMs) rawDeadline: string | undefined,
    @Res({ passthrough: true }) reply: ReplyHeaders,
  ): Promise<OrderPlacedView> {
    const key = parseIdempotencyKey(rawKey);
    if (key === undefined)
      throw new ProblemError('invalid-idempotency-key', `${describeKeyProblem(rawKey)} Nothing was placed.`);
    const deadline = performance.now() + deadlineMsOf(rawDeadline);
    const result = await this.placeOrder.place({ ...order, key, deadline });
    if (result.kind !== 'placed') throw ProblemError.of(writeRefusal(result));
    reply.headers(writePlacedHeaders(result));
    return { order_number: result.orderNumber };
  }
}

function deadlineMsOf(raw: string | undefined): number {
  if (raw === undefined) return deadlineMsDefault;
  const parsed = parseDeadlineMs(raw);
  if (parsed === undefined) {
    throw new ProblemError('bad-request', 'The Deadline-Ms header must be a whole number of milliseconds.');
  }
  return parsed;
}

import { applyDecorators } from '@nestjs/common';
import { ApiHeader, ApiOkResponse, ApiOperation, ApiParam } from '@nestjs/swagger';
import { idempotencyKeySchema, maxCostSchema, OrderAnswer, OrderPlacedAnswer } from '@toystore/contracts';
import { ApiProblems } from '../docs/api-problems.decorator.js';

export function ApiPlaceOrder(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Place an order',
      description:
        'Responds once the order is durable on a majority of the replicas. A retry with the same `Idempotency-Key` is safe at any time: the order is placed at most once, and the retry returns the original result. Repeat the request after 408, 429 or 5xx. 408, 429 and 503 mean that this request placed nothing. 504 means that the order may have been placed.',
    }),
    ApiHeader({
      name: 'Idempotency-Key',
      required: false,
      schema: idempotencyKeySchema,
      description:
        'A structured string (RFC 9651) of 1–255 characters, or 1–255 visible ASCII characters without quotes. `"k"` and `k` are the same key. If the header is missing, the store generates a key and returns it in the response.',
    }),
    ApiHeader({
      name: 'Max-Cost',
      required: false,
      schema: maxCostSchema,
      description:
        'The highest cost that the whole order accepts, such as `140.97`. A dearer order is refused with 409 and the current `price`, and so is every retry with its key. Without this header, the order buys at the current price.',
    }),
    ApiOkResponse({ type: OrderPlacedAnswer }),
    ApiProblems(
      'validation-failed',
      'malformed-json',
      'bad-request',
      'invalid-idempotency-key',
      'insufficient-stock',
      'unknown-product',
      'request-timeout',
      'price-too-high',
      'payload-too-large',
      'unsupported-media-type',
      'key-reused',
      'overloaded',
      'bad-gateway',
      'no-leader',
      'unavailable',
      'outcome-unknown',
    ),
  );
}

export function ApiFindOrder(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Look up an order',
      description:
        'The lookup finds every acknowledged order. It needs no credentials, so it does not return the note.',
    }),
    ApiParam({
      name: 'number',
      example: 0,
      schema: { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER },
    }),
    ApiOkResponse({ type: OrderAnswer }),
    ApiProblems('order-not-found', 'overloaded', 'bad-gateway', 'no-leader'),
  );
}

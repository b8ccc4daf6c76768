import { describe, expect, it } from '@jest/globals';

import { OrderClient } from './order-client.js';
import { StoreClient } from './store-client.js';
import { problemDetails } from '../problem/problem-details.js';
import { MemoryTransport } from '../testing/memory-transport.js';
import type { PeerAnswer } from '../testing/scripted-peer.js';

import { type OrderOutcome, type PlaceOrderResult, writePlacedHeaders, writeRefusal } from './place-order-result.js';

const detail = 'why';
const retryAfterMs = 3_000;

/** One result of each kind; a new kind does not compile without its example. */
const outcomes: { readonly [K in OrderOutcome['kind']]: Extract<OrderOutcome, { kind: K }> } = {
  placed: { kind: 'placed', orderNumber: 7, replayed: true, version: '3;41' },
  unknown_product: { kind: 'unknown_product', detail },
  insufficient_stock: { kind: 'insufficient_stock', detail },
  price_too_high: { kind: 'price_too_high', detail, price: 99.99 },
  invalid: { kind: 'invalid', detail, errors: [{ pointer: '/quantity', detail: 'must be a whole number' }] },
  key_reused: { kind: 'key_reused', detail },
  no_leader: { kind: 'no_leader', detail, retryAfterMs },
  overloaded: { kind: 'overloaded', detail, retryAfterMs },
  unavailable: { kind: 'unavailable', detail, retryAfterMs },
  outcome_unknown: { kind: 'outcome_unknown', detail },
};
const notLeader = {
  kind: 'not_leader',
  detail,
  leader: 'order-2',
  leaderUrl: 'http://127.0.0.1:9002',
  term: 8,
} as const;
const order = { name: 'tux', quantity: 1, key: 'k', deadlineMs: 1_000 };

/** The response that a service sends for a result. */
function responseWith(result: PlaceOrderResult, body: (orderNumber: number) => object): PeerAnswer {
  if (result.kind === 'placed')
    return { kind: 'answer', status: 200, json: body(result.orderNumber), headers: writePlacedHeaders(result) };
  const { code, extensions, errors, retryAfterMs, ...problem } = writeRefusal(result);
  const details = problemDetails(code, problem.detail, { extensions: { ...extensions, ...(errors && { errors }) } });
  const headers: Record<string, string> =
    retryAfterMs === undefined ? {} : { 'retry-after': String(Math.ceil(retryAfterMs / 1000)) };
  return { kind: 'answer', status: details.status, json: details, headers };
}

describe('the result of placing an order', () => {
  it.each<PlaceOrderResult>([...Object.values(outcomes), notLeader])(
    'survives the round trip from a replica’s HTTP response to OrderClient: $kind',
    async (result) => {
      const response = responseWith(result, (orderNumber) => ({ order_number: orderNumber }));

      expect(await new OrderClient(new MemoryTransport(() => response)).placeOrder(order)).toEqual(result);
    },
  );

  it.each<OrderOutcome>(Object.values(outcomes))(
    'survives the round trip from the frontend’s HTTP response to StoreClient: $kind',
    async (outcome) => {
      const response = responseWith(outcome, (orderNumber) => ({ data: { order_number: orderNumber } }));

      expect(await new StoreClient(new MemoryTransport(() => response)).placeOrder(order)).toEqual(outcome);
    },
  );

  it('gets a default retry delay of 1 s when it is "overloaded" and specifies no delay', () => {
    expect(writeRefusal({ kind: 'overloaded', detail })).toEqual({ code: 'overloaded', detail, retryAfterMs: 1_000 });
  });

  it('is serialized with a null leader when it is "not_leader" and no leader is known', () => {
    expect(writeRefusal({ ...notLeader, leader: undefined, leaderUrl: undefined }).extensions).toEqual({
      leader: null,
      leaderUrl: null,
      term: 8,
    });
  });
});

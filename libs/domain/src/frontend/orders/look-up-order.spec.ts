import { describe, expect, it } from '@jest/globals';
import {
  ConnectionFailedError,
  DeadlineExceededError,
  type OrderNumber,
  type OrderResult,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import { type Reaction, ScriptedOrderGroup } from '../testing/scripted-order-group.js';
import { LookUpOrder } from './look-up-order.js';

const target = { method: 'GET', path: '/orders/0', receiver: 'order-3' };
const refused = new ConnectionFailedError(target, { definite: true, cause: new Error('ECONNREFUSED') });
const timedOut = new DeadlineExceededError(target, { deadlineMs: 1500, definite: false });
const unauthenticated = new UnexpectedAnswerError(target, { status: 401, reason: 'the signature is wrong' });

const found: OrderResult = { kind: 'order', order: { number: 0, name: 'fox', quantity: 3 } };
const absent: OrderResult = { kind: 'absent' };
const notLeader: OrderResult = { kind: 'not_leader', detail: 'no', leader: undefined, term: 8 };
const unavailable: OrderResult = { kind: 'unavailable', detail: 'starting', retryAfterMs: undefined };

function find(...lookups: Reaction<OrderResult>[]) {
  return new LookUpOrder(new ScriptedOrderGroup({ lookups }), { deadlineMs: 10_000 }).execute(0 as OrderNumber);
}

describe('LookUpOrder, which fetches an order from the leader of the order service,', () => {
  it('returns the leader’s response', async () => {
    await expect(find(found)).resolves.toMatchObject({ found });
    await expect(find(absent)).resolves.toMatchObject({ found: absent });
  });

  it('retries across a leader change', async () => {
    await expect(find(refused, timedOut, notLeader, unavailable, found)).resolves.toMatchObject({ found });
  });

  it('returns no_leader when no leader has responded by the deadline', async () => {
    await expect(find()).resolves.toMatchObject({ found: { kind: 'no_leader' } });
    await expect(find(refused, notLeader)).resolves.toMatchObject({ found: { kind: 'no_leader' } });
    await expect(find(timedOut)).resolves.toMatchObject({ found: { kind: 'no_leader' } });
  });

  it('throws an unexpected error, such as a 401 from a replica, instead of returning no_leader', async () => {
    await expect(find(unauthenticated)).rejects.toBe(unauthenticated);
  });
});

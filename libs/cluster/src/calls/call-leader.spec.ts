import { describe, expect, it } from '@jest/globals';
import { NoLeaderError } from '@quorumkit/leader';
import {
  ConnectionFailedError,
  DeadlineExceededError,
  type OrderResult,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import { type Reaction, ScriptedOrderGroup } from '@toystore/domain/testing';
import { callLeader } from './call-leader.js';

const target = { method: 'GET', path: '/orders/0', receiver: 'order-3' };
const refused = new ConnectionFailedError(target, { definite: true, cause: new Error('ECONNREFUSED') });
const timedOut = new DeadlineExceededError(target, { deadlineMs: 1500, definite: false });
const unauthenticated = new UnexpectedAnswerError(target, { status: 401, reason: 'the signature is wrong' });
const failed = (status: number) => new UnexpectedAnswerError(target, { status, reason: 'it failed' });

const found: OrderResult = { kind: 'order', order: { number: 0, name: 'fox', quantity: 3 } };
const absent: OrderResult = { kind: 'absent' };
const notLeader: OrderResult = { kind: 'not_leader', detail: 'no', leader: undefined, term: 8 };
const unavailable: OrderResult = { kind: 'unavailable', detail: 'starting', retryAfterMs: undefined };

function find(...lookups: Reaction<OrderResult>[]) {
  const group = new ScriptedOrderGroup({ lookups });
  return callLeader(group, { deadlineMs: 10_000 }, (_, options) => group.replica().getOrder(0, options));
}

describe('callLeader with a typed client', () => {
  it.each([found, absent])('returns the result $kind without a retry', async (result) => {
    await expect(find(result, unauthenticated)).resolves.toBe(result);
  });

  it('retries across a leader change', async () => {
    await expect(find(refused, timedOut, notLeader, unavailable, found)).resolves.toBe(found);
  });

  it.each([408, 500, 502, 504])('retries after the status %i', async (status) => {
    await expect(find(failed(status), found)).resolves.toBe(found);
  });

  it('reports at the deadline whether an attempt may have had an effect', async () => {
    await expect(find(refused, notLeader, unavailable)).rejects.toThrow(NoLeaderError);
    await expect(find(timedOut, notLeader)).rejects.toBe(timedOut);
  });

  it('does not retry a call that was rejected for its signature', async () => {
    await expect(find(unauthenticated, found)).rejects.toBe(unauthenticated);
  });
});

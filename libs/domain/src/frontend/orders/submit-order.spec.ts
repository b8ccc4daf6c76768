import { describe, expect, it } from '@jest/globals';
import { BackpressureError } from '@quorumkit/leader';
import {
  ConnectionFailedError,
  DeadlineExceededError,
  type PlaceOrderResult,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import { type Reaction, ScriptedOrderGroup } from '../testing/scripted-order-group.js';
import { SubmitOrder } from './submit-order.js';

const target = { method: 'POST', path: '/orders', receiver: 'order-3' };
const refused = new ConnectionFailedError(target, { definite: true, cause: new Error('ECONNREFUSED') });
const broken = new ConnectionFailedError(target, { definite: false, cause: new Error('ECONNRESET') });
const timedOut = new DeadlineExceededError(target, { deadlineMs: 1500, definite: false });
const serverError = new UnexpectedAnswerError(target, { status: 500, reason: 'it failed' });
const unauthenticated = new UnexpectedAnswerError(target, { status: 401, reason: 'the signature is wrong' });

const placed: PlaceOrderResult = { kind: 'placed', orderNumber: 4, replayed: false };
const notLeader: PlaceOrderResult = { kind: 'not_leader', detail: 'no', leader: 'order-2', term: 8 };
const noLeader: PlaceOrderResult = { kind: 'no_leader', detail: 'shutting down', retryAfterMs: undefined };
const unknown: PlaceOrderResult = { kind: 'outcome_unknown', detail: 'time is up' };
const overloaded: PlaceOrderResult = { kind: 'overloaded', detail: 'too much', retryAfterMs: 2000 };
const catalogGone: PlaceOrderResult = {
  kind: 'unavailable',
  detail: 'the catalog cannot be reached',
  retryAfterMs: 1000,
};
const soldOut: PlaceOrderResult = { kind: 'insufficient_stock', detail: 'only 1 left' };

const request = { name: 'fox', quantity: 3, key: 'key-1' };

function place(...placements: Reaction<PlaceOrderResult>[]) {
  const group = new ScriptedOrderGroup({ placements });
  return { group, settled: new SubmitOrder(group, { deadlineMs: 10_000 }).execute(request) };
}

describe('SubmitOrder (forwards an order from the frontend to the order leader)', () => {
  it('immediately rejects orders above its concurrency limit, and accepts orders again once others complete', async () => {
    const group = new ScriptedOrderGroup({ placements: [placed, placed, placed] });
    const held: (() => void)[] = [];
    const slow = {
      replica: () => group.replica(),
      call: (async (...given: Parameters<typeof group.call>) => {
        await new Promise<void>((resolve) => held.push(resolve));
        return group.call(...given);
      }) as typeof group.call,
    };
    const submit = new SubmitOrder(slow, { deadlineMs: 10_000, ordersMax: 2 });
    const first = [submit.execute(request), submit.execute(request)];

    await expect(submit.execute(request)).resolves.toMatchObject({ outcome: { kind: 'overloaded' }, attempts: 0 });
    held.forEach((response) => response());
    await expect(Promise.all(first)).resolves.toMatchObject([{ outcome: placed }, { outcome: placed }]);
    const next = submit.execute(request);
    held.at(-1)?.();

    await expect(next).resolves.toMatchObject({ outcome: placed });
    expect(group.placements).toHaveLength(3);
  });

  it('returns the leader’s response', async () => {
    const { group, settled } = place(placed);

    await expect(settled).resolves.toEqual({ outcome: placed, attempts: 1, leader: group.leader });
  });

  it('retries with the same idempotency key when the leader changes, crashes or is unreachable', async () => {
    const { group, settled } = place(refused, notLeader, broken, timedOut, noLeader, serverError, placed);

    await expect(settled).resolves.toMatchObject({ outcome: placed, attempts: 7 });
    expect(new Set(group.placements.map(({ key }) => key))).toEqual(new Set(['key-1']));
  });

  it('sends the time remaining until the deadline to the replica', async () => {
    const { group, settled } = place(placed);
    await settled;

    expect(group.placements[0]?.deadlineMs).toBeGreaterThan(0);
    expect(group.placements[0]?.deadlineMs).toBeLessThanOrEqual(10_000);
  });

  it.each<{ circumstance: string; attempts: Reaction<PlaceOrderResult>[]; outcome: string }>([
    { circumstance: 'no replica was reached', attempts: [refused, refused], outcome: 'no_leader' },
    {
      circumstance: 'every replica reports that it is not the leader',
      attempts: [notLeader, notLeader],
      outcome: 'no_leader',
    },
    {
      circumstance: 'the leader rejected the order before processing it',
      attempts: [noLeader],
      outcome: 'no_leader',
    },
    { circumstance: 'there never was a leader', attempts: [], outcome: 'no_leader' },
    {
      circumstance: 'a connection broke after the order was sent',
      attempts: [broken, refused, notLeader],
      outcome: 'outcome_unknown',
    },
    { circumstance: 'an attempt timed out', attempts: [timedOut], outcome: 'outcome_unknown' },
    {
      circumstance: 'the leader reported an unknown outcome',
      attempts: [unknown, refused],
      outcome: 'outcome_unknown',
    },
    { circumstance: 'the leader responded with 500', attempts: [serverError, notLeader], outcome: 'outcome_unknown' },
  ])(
    'reports at the deadline whether any attempt may have placed the order: $outcome when $circumstance',
    async ({ attempts, outcome }) => {
      await expect(place(...attempts).settled).resolves.toMatchObject({ outcome: { kind: outcome } });
    },
  );

  it('returns the leader’s "overloaded" response without retrying if no earlier attempt can have placed the order', async () => {
    await expect(place(notLeader, overloaded).settled).resolves.toMatchObject({ outcome: overloaded, attempts: 2 });
  });

  it('returns "unavailable" without retrying when the leader cannot reach the catalog and nothing was placed', async () => {
    await expect(place(catalogGone).settled).resolves.toMatchObject({ outcome: catalogGone, attempts: 1 });
    await expect(place(broken, catalogGone, placed).settled).resolves.toMatchObject({ outcome: placed });
  });

  it('keeps retrying after an "overloaded" response if an earlier attempt may have placed the order', async () => {
    await expect(place(broken, overloaded, placed).settled).resolves.toMatchObject({ outcome: placed });
    await expect(place(broken, overloaded).settled).resolves.toMatchObject({ outcome: { kind: 'outcome_unknown' } });
  });

  it('returns "insufficient stock" as final, even after an earlier attempt with an unknown outcome', async () => {
    await expect(place(broken, soldOut).settled).resolves.toMatchObject({ outcome: soldOut });
  });

  it('returns "overloaded" when too many orders are waiting for a leader to be found', async () => {
    const group = new ScriptedOrderGroup({ placements: [] });
    group.call = () => Promise.reject(new BackpressureError('callsMax', 4096));

    await expect(new SubmitOrder(group, { deadlineMs: 10_000 }).execute(request)).resolves.toMatchObject({
      outcome: { kind: 'overloaded' },
    });
  });

  it('returns an unknown outcome when the leader does not respond in time', async () => {
    const group = new ScriptedOrderGroup({});
    group.call = () =>
      Promise.reject(Object.assign(new Error('the leader did not answer within 1500 ms'), { definite: false }));

    await expect(new SubmitOrder(group, { deadlineMs: 10_000 }).execute(request)).resolves.toMatchObject({
      outcome: { kind: 'outcome_unknown' },
    });
  });

  it('retries after a 408, which means that the replica closed an idle connection before the order arrived', async () => {
    const idle = new UnexpectedAnswerError(target, { status: 408, reason: 'The request did not arrive in time.' });

    await expect(place(idle, placed).settled).resolves.toMatchObject({ outcome: placed, attempts: 2 });
  });

  it('throws an unexpected error, such as a 401 or a TypeError, instead of returning no_leader', async () => {
    await expect(place(unauthenticated).settled).rejects.toBe(unauthenticated);
    await expect(place(new TypeError('a bug')).settled).rejects.toThrow('a bug');
  });
});

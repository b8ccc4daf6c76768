import { describe, expect, it } from '@jest/globals';
import type { OrderAudit } from '@toystore/contracts';
import { isUnchanged, whyNotIdle, whyUnrecorded } from './idle-check.js';

function audit(replica: string, over: Partial<OrderAudit> = {}): OrderAudit {
  return {
    replica,
    role: 'follower',
    term: 1,
    leader: 'order-3',
    lastLogIndex: 5,
    commitIndex: 5,
    appliedIndex: 5,
    orders: 2,
    openIntents: 0,
    settledThrough: 4,
    hash: 'aa',
    soldDigest: '00',
    soldByProduct: [],
    ...over,
  };
}

describe('whyNotIdle, which lists why the order replicas are not yet idle enough to be verified', () => {
  it('reports no reason when the replicas have applied the same entries and nothing is pending', () => {
    expect(whyNotIdle([audit('order-1'), audit('order-2'), audit('order-3', { role: 'leader' })])).toEqual([]);
  });

  it.each<[string, Partial<OrderAudit>, RegExp]>([
    ['an order that is still in progress', { openIntents: 2 }, /order-2 has 2 open intents/],
    ['a committed entry that is not applied', { commitIndex: 6 }, /order-2 has applied 5 of 6/],
    [
      'a leader with an uncommitted entry',
      { role: 'leader', lastLogIndex: 7 },
      /order-2 is the leader and has 2 uncommitted/,
    ],
    ['a replica behind the others', { appliedIndex: 4, commitIndex: 4 }, /order-1 5, order-2 4/],
  ])('reports unfinished work on a replica, such as %s', (_, over, reason) => {
    expect(whyNotIdle([audit('order-1'), audit('order-2', over)])).toEqual([expect.stringMatching(reason)]);
  });

  it("does not count a follower's uncommitted log entries as a reason", () => {
    expect(whyNotIdle([audit('order-1', { lastLogIndex: 9 })])).toEqual([]);
  });

  it('reports a reason when no replica responds', () => {
    expect(whyNotIdle([])).toEqual(['no order replica responds']);
  });
});

describe('whyUnrecorded, which tells whether verification should wait for a leader', () => {
  const leader = audit('order-3', { role: 'leader' });

  it.each<[string, OrderAudit[], number, string[]]>([
    ['nothing while there is a leader', [audit('order-1'), leader], 1, []],
    ['that a majority has no leader yet', [audit('order-1'), audit('order-2')], 1, ['no replica is the leader']],
    ['nothing if no leader can be elected', [audit('order-1')], 2, []],
  ])(
    'returns a reason to wait only if there is no leader but enough replicas are running to elect one: it reports %s',
    (_, audits, notRunning, reasons) => {
      expect(whyUnrecorded(audits, { notRunning })).toEqual(reasons);
    },
  );
});

describe("isUnchanged, which tells whether the replicas' orders are the same in two readings of their state", () => {
  it.each<[string, OrderAudit[], boolean]>([
    ['identical content', [audit('order-1')], true],
    ['a new entry that is not an order', [audit('order-1', { lastLogIndex: 6, appliedIndex: 6 })], true],
    ['an additional order', [audit('order-1', { orders: 3 })], false],
    ['an order in flight', [audit('order-1', { openIntents: 1 })], false],
    ['a different state hash', [audit('order-1', { hash: 'ab' })], false],
    ['another replica', [audit('order-2')], false],
    ['a missing replica', [], false],
  ])(
    'is true only for the same replicas with the same orders and state hash, whatever their log indexes: the second reading has %s',
    (_, after, unchanged) => {
      expect(isUnchanged([audit('order-1')], after)).toBe(unchanged);
    },
  );
});

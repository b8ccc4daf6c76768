import { describe, expect, it } from '@jest/globals';
import type { OrderAudit, OrderView } from '@toystore/contracts';
import { agreementViolations } from './replicas-agree.js';

describe('agreementViolations', () => {
  it('reads no field of an order that the replicas share, and still compares the other orders', () => {
    let reads = 0;
    const shared = new Proxy<OrderView>(
      { number: 0, name: 'tux', quantity: 1, cost: 5 },
      { get: (order, field) => ((reads += 1), Reflect.get(order, field) as unknown) },
    );
    const replicas = [{}, { quantity: 2 }, { cost: 6 }].map((change, offset) => ({
      audit: { replica: `order-${offset + 1}`, appliedIndex: 4, hash: 'aa' } as OrderAudit,
      orders: [shared, { number: 1, name: 'tux', quantity: 1, cost: 5, ...change }],
    }));

    const violations = agreementViolations(replicas);

    expect(violations.map(({ subject }) => subject)).toEqual(['order-2', 'order-3']);
    expect(reads).toBe(0);
  });
});

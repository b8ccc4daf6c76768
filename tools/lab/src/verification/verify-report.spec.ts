import { describe, expect, it } from '@jest/globals';
import type { CatalogAudit, OrderAudit, OrderView, ProductAudit } from '@toystore/contracts';
import { parseOrderRecords } from './acknowledged-orders.js';
import type { ReplicaSnapshot, RestingStore } from './store-snapshot.js';
import { judgeStore } from './verify-report.js';

const placed: readonly OrderView[] = [
  { number: 0, name: 'tux', quantity: 3 },
  { number: 1, name: 'lego', quantity: 1 },
  { number: 2, name: 'tux', quantity: 2 },
];

function audit(over: Partial<OrderAudit> = {}): OrderAudit {
  return {
    replica: 'order-1',
    role: 'follower',
    term: 3,
    leader: 'order-3',
    lastLogIndex: 9,
    commitIndex: 9,
    appliedIndex: 9,
    orders: 3,
    openIntents: 0,
    settledThrough: 8,
    hash: 'aa',
    soldDigest: '00000000000000ff',
    soldByProduct: [
      { name: 'tux', quantity: 5 },
      { name: 'lego', quantity: 1 },
    ],
    ...over,
  };
}

function replica(
  name: string,
  over: { audit?: Partial<OrderAudit>; orders?: readonly OrderView[] } = {},
): ReplicaSnapshot {
  return { audit: audit({ replica: name, ...over.audit }), orders: over.orders ?? placed };
}

function catalog(over: Partial<CatalogAudit> = {}, tux: Partial<ProductAudit> = {}): CatalogAudit {
  return {
    epoch: 1,
    sequence: 7,
    products: [
      { name: 'tux', initial: 100, restocked: 0, sold: 5, current: 95, ...tux },
      { name: 'lego', initial: 1, restocked: 100, sold: 1, current: 100 },
    ],
    soldDebits: 3,
    soldDigest: '00000000000000ff',
    ...over,
  };
}

const sound: RestingStore = {
  kind: 'at-rest',
  catalog: catalog(),
  replicas: [replica('order-1'), replica('order-2'), replica('order-3')],
};
const with2 = (broken: ReplicaSnapshot): RestingStore => ({
  ...sound,
  replicas: [replica('order-1'), broken, replica('order-3')],
});
const records = (lines: readonly string[], header = 'number,name,quantity,key') =>
  parseOrderRecords([header, ...lines, ''].join('\n'), 'client-1.csv');

describe('judgeStore, which checks the consistency of orders and stock', () => {
  it('finds no violation in a consistent store and reports what it checked', () => {
    const report = judgeStore(sound, records(['1,lego,1,k1', '2,tux,2,k2']));

    expect(report).toEqual({
      ok: true,
      orders: 3,
      replicas: ['order-1', 'order-2', 'order-3'].map((name) => ({ name, appliedIndex: 9, hash: 'aa' })),
      products: [
        { name: 'tux', initial: 100, restocked: 0, sold: 5, current: 95, ok: true },
        { name: 'lego', initial: 1, restocked: 100, sold: 1, current: 100, ok: true },
      ],
      violations: [],
    });
  });

  it.each<[string, RestingStore, string, string, RegExp]>([
    [
      'stock that vanished without a sale',
      { ...sound, catalog: catalog({}, { current: 94 }) },
      'stock-conservation',
      'tux',
      /100 initial \+ 0 restocked − 5 sold = 95, but the stock is 94/,
    ],
    [
      'stock below zero',
      { ...sound, catalog: catalog({}, { initial: 4, current: -1 }) },
      'stock-conservation',
      'tux',
      /stock is -1/,
    ],
    [
      'a sale without an order',
      { ...sound, catalog: catalog({ soldDebits: 4 }) },
      'orders-are-sales',
      'order-1',
      /placed orders is 3; the catalog's count of sold debits is 4/,
    ],
    [
      'a sale whose id matches no order',
      { ...sound, catalog: catalog({ soldDigest: '00000000000000fe' }) },
      'orders-are-sales',
      'order-1',
      /ff.*fe/,
    ],
    [
      'sold items that belong to no order',
      { ...sound, catalog: catalog({}, { sold: 6, current: 94 }) },
      'orders-are-sales',
      'order-1',
      /add up to 5 of tux; the catalog sold 6/,
    ],
    [
      "a replica's order count that contradicts its orders",
      with2(replica('order-2', { audit: { soldByProduct: [{ name: 'tux', quantity: 5 }] } })),
      'orders-are-sales',
      'order-2',
      /1 of lego; its own count is 0/,
    ],
    [
      'an order of a product that the catalog does not know',
      with2(replica('order-2', { orders: [...placed.slice(0, 2), { number: 2, name: 'ghost', quantity: 2 }] })),
      'orders-are-sales',
      'order-2',
      /2 of ghost; the catalog sold 0/,
    ],
    [
      'a gap in the order numbers',
      with2(replica('order-2', { orders: [placed[0], { number: 2, name: 'tux', quantity: 2 }] as OrderView[] })),
      'dense-numbers',
      'order-2',
      /It lists order 2 where order 1 should be/,
    ],
    [
      'an order number issued twice',
      with2(replica('order-2', { orders: [placed[0], placed[0], placed[2]] as OrderView[] })),
      'dense-numbers',
      'order-2',
      /It lists order 0 where order 1 should be/,
    ],
    [
      'a replica that lists fewer orders than it counts',
      with2(replica('order-2', { orders: placed.slice(0, 2) })),
      'dense-numbers',
      'order-2',
      /order count is 3, but it lists 2/,
    ],
    [
      'a replica with a different state hash',
      with2(replica('order-2', { audit: { hash: 'bb' } })),
      'replicas-agree',
      'order-2',
      /state is bb, but that of order-1 is aa/,
    ],
    [
      'a replica with a different applied index',
      with2(replica('order-2', { audit: { appliedIndex: 8 } })),
      'replicas-agree',
      'order-2',
      /applied index is 8, but that of order-1 is 9/,
    ],
    [
      'replicas that list different orders under one number',
      with2(
        replica('order-2', { orders: [placed[0], placed[1], { number: 2, name: 'tux', quantity: 1 }] as OrderView[] }),
      ),
      'replicas-agree',
      'order-2',
      /At position 2 it lists order 2 \(1 tux\), but order-1 lists order 2 \(2 tux\)/,
    ],
    [
      'a replica that lacks the last order',
      with2(replica('order-2', { orders: placed.slice(0, 2) })),
      'replicas-agree',
      'order-2',
      /At position 2 it lists nothing/,
    ],
  ])('names the violated invariant when it finds %s', (_, snapshot, invariant, subject, detail) => {
    const report = judgeStore(snapshot);

    expect(report.ok).toBe(false);
    expect(report.violations).toContainEqual({ invariant, subject, detail: expect.stringMatching(detail) });
  });

  it.each<[string, readonly string[], RegExp]>([
    [
      'an acknowledged order that does not exist',
      ['3,tux,1,k3'],
      /Order 3 was acknowledged as 1 tux \(client-1\.csv\), but it does not exist/,
    ],
    ['an acknowledged order with another content', ['2,tux,3,k2'], /Order 2 was acknowledged as 3 tux.*it is 2 tux/],
    ['one order number given to two idempotency keys', ['2,tux,2,k2', '2,tux,2,k9'], /number 2 was acknowledged twice/],
    ['one idempotency key with two order numbers', ['0,tux,3,k0', '2,tux,2,k0'], /key k0.*order 0 and as order 2/],
  ])('detects %s when comparing the store with the order files of clients', (_, lines, detail) => {
    const report = judgeStore(sound, records(lines));

    expect(report.violations).toContainEqual(
      expect.objectContaining({ invariant: 'acknowledged-orders', detail: expect.stringMatching(detail) }),
    );
  });

  it('counts an order that a client recorded twice with the same idempotency key as one order', () => {
    expect(judgeStore(sound, records(['2,tux,2,k2', '2,tux,2,k2'])).ok).toBe(true);
  });

  it('reports an order number that a client recorded twice as a violation if no idempotency key shows that it is the same order', () => {
    expect(judgeStore(sound, records(['2,tux,2', '2,tux,2'], 'number,name,quantity')).ok).toBe(false);
  });

  it.each(['dead', 'paused'] as const)(
    'fails by default if a replica could not be checked because it is %s',
    (state) => {
      const partly: RestingStore = {
        ...sound,
        replicas: [replica('order-1')],
        unchecked: [{ name: 'order-2', state }],
      };

      const report = judgeStore(partly);

      expect(report).toMatchObject({
        ok: false,
        replicas: [{ name: 'order-1' }],
        unchecked: [{ name: 'order-2', state }],
      });
      expect(report.violations).toEqual([
        { invariant: 'all-checked', subject: 'order-2', detail: expect.stringContaining(`It is ${state}`) },
      ]);
      expect(judgeStore(partly, [], { allowUnchecked: true })).toMatchObject({ ok: true, unchecked: [{ state }] });
    },
  );

  describe('if a replica lacks the newest order', () => {
    const dead = (...names: string[]) => names.map((name) => ({ name, state: 'dead' as const }));
    const lagging = (name: string, role: OrderAudit['role'] = 'follower') =>
      replica(name, { audit: { role, orders: 2, soldDigest: '0f' }, orders: placed.slice(0, 2) });
    const findings = (store: Partial<RestingStore>, lines = ['2,tux,2,k2']) =>
      judgeStore({ ...sound, ...store }, records(lines), { allowUnchecked: true }).violations.map(
        ({ invariant }) => invariant,
      );

    it.each(['follower', 'leader'] as const)('cannot finish if only that %s is running', (role) => {
      const store = { replicas: [lagging('order-1', role)], unchecked: dead('order-2', 'order-3') };

      expect(findings(store)).toEqual(['at-rest']);
    });

    it('still reports an order that the only running replica has changed', () => {
      const store = { replicas: [lagging('order-1')], unchecked: dead('order-2', 'order-3') };

      expect(findings(store, ['1,fox,1,k1', '2,tux,2,k2'])).toEqual(['at-rest', 'acknowledged-orders']);
    });

    it('reports the order as lost if a majority lacks it', () => {
      const store = { replicas: [lagging('order-1'), lagging('order-2', 'leader')], unchecked: dead('order-3') };

      expect(new Set(findings(store))).toEqual(new Set(['orders-are-sales', 'acknowledged-orders']));
    });
  });

  it('reports that a store with orders in progress is too busy for a full check, but still checks that its stock adds up', () => {
    const report = judgeStore({
      kind: 'at-work',
      reasons: ['order-1 has 1 open intent'],
      catalog: catalog({ soldDebits: 4 }, { current: 94 }),
      audits: [audit({ openIntents: 1 })],
    });

    expect(report).toMatchObject({ ok: false, orders: 3, replicas: [{ name: 'order-1' }] });
    expect(report.violations.map(({ invariant, subject }) => [invariant, subject])).toEqual([
      ['at-rest', 'store'],
      ['stock-conservation', 'tux'],
    ]);
  });
});

describe('the order costs that judgeStore checks', () => {
  /** Returns the state of a shop with one order replica per element of `costs`, which is its cost for order 0. */
  const withCosts = (costs: readonly (number | undefined)[]): RestingStore => ({
    ...sound,
    replicas: costs.map((cost, offset) =>
      replica(`order-${offset + 1}`, {
        orders: placed.map((order) => (order.number === 0 ? { ...order, cost } : order)),
      }),
    ),
  });

  it.each([
    [[77.97, undefined, 77.97], []],
    [[77.97, 77.97, 0], ['Its order 0 has a cost of 0.00, but order-1 lists 77.97.']],
    [[undefined, 77.97, 77.98], ['Its order 0 has a cost of 77.98, but order-2 lists 77.97.']],
  ])(
    'are reported as a violation only if two replicas record different costs for one order (cost per replica: %j)',
    (costs, details) => {
      expect(judgeStore(withCosts(costs)).violations.map(({ detail }) => detail)).toEqual(details);
    },
  );

  it.each([
    ['number,name,quantity,key,cost', '0,tux,3,k,77.97', []],
    ['number,name,quantity,key,cost', '0,tux,3,k,', []],
    ['number,name,quantity,key,cost', '0,tux,3,k,77.98', ['order-1', 'order-3']],
    ['number,name,quantity,note,cost', '0,tux,3,,0.00', ['order-1', 'order-3']],
  ])(
    "are reported as a violation only if a replica and the client's order file record different costs (CSV header %s, row %s)",
    (header, row, subjects) => {
      const { violations } = judgeStore(withCosts([77.97, undefined, 77.97]), records([row], header));

      expect(violations.map(({ subject }) => subject)).toEqual(subjects);
    },
  );

  it("must be numeric in a client's order file", () => {
    expect(() => records(['0,tux,3,k,free'], 'number,name,quantity,key,cost')).toThrow('line 2 is not a valid order');
  });
});

describe('the order times that judgeStore checks', () => {
  const [early, late] = ['2027-01-04T02:31:00Z', '2027-01-04T02:32:00Z'];

  it.each([
    [[early, undefined, early], []],
    [[undefined, early, late], [`Its order 0 has a time of ${late}, but order-2 lists ${early}.`]],
  ])('are a violation only if two replicas have different ones for an order: %j', (times, details) => {
    const replicas = times.map((time, offset) =>
      replica(`order-${offset + 1}`, {
        orders: placed.map((order) => (order.number === 0 ? { ...order, time } : order)),
      }),
    );

    expect(judgeStore({ ...sound, replicas }).violations.map(({ detail }) => detail)).toEqual(details);
  });
});

describe('parseOrderRecords (parses a client’s CSV file of orders)', () => {
  it('reads product names that the client has escaped for spreadsheets', () => {
    const text = `number,name,quantity,key\n0,"Lego® car (red), 3+",1,a\n1,'=1+1,2,b\n`;

    expect(parseOrderRecords(text, 'c.csv').map(({ name }) => name)).toEqual(['Lego® car (red), 3+', '=1+1']);
  });

  it.each([
    ['1,lego,1,2.50', [1, 2.5], /^$/],
    ['1,lego,1,2.50\n2,fox,1,3.00\r', [1, 2.5, 3], /^$/],
    ['1,lego,1,2.', [1, undefined], /line 3 .* its cost is not checked/],
    ['1,le', [1], /c\.csv, line 3 is not a complete order/],
    ['1,"le', [1], /line 3 is not a complete order/],
    ['1,lego,1,2.50,2,fox\n', [1, 2.5], /line 3 has more cells/],
  ])('reads the ending %j, or warns of what it does not check', (ending, costs, warning) => {
    const warnings: string[] = [];

    const orders = parseOrderRecords(`number,name,quantity,cost\r\n0,tux,3,1.00\r\n${ending}`, 'c.csv', (text) =>
      warnings.push(text),
    );

    expect(orders.map(({ cost }) => cost)).toEqual(costs);
    expect(warnings.join()).toMatch(warning);
  });

  it('finds the columns by name', () => {
    expect(parseOrderRecords('key,quantity,name,number\r\nk,3,tux,0\r\n', 'c.csv')).toEqual([
      { number: 0, name: 'tux', quantity: 3, key: 'k', source: 'c.csv' },
    ]);
  });

  it.each(['', 'number;name;quantity\n', 'a,b\n1,2\n'])('rejects %j, which is not an order file', (text) => {
    expect(() => parseOrderRecords(text, 'c.csv')).toThrow(/c\.csv is not a client's order file/);
  });

  it('names the line that is not a valid order', () => {
    expect(() => parseOrderRecords('number,name,quantity\n0,tux,3\nx,tux,3\n', 'c.csv')).toThrow(
      /c\.csv, line 3 is not a valid order/,
    );
  });
});

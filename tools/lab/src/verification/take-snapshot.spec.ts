import { describe, expect, it, jest } from '@jest/globals';
import { CatalogClient, OrderClient, type OrderAudit, type OrderView } from '@toystore/contracts';
import { MemoryTransport, type PeerAnswer, type ScriptedPeer } from '@toystore/contracts/testing';
import type { ServicePeer } from '../observation/service-peers.js';
import { storeTopology } from '../topology/store-topology.js';
import { takeSnapshot } from './take-snapshot.js';
import { verifyStore } from './verify-store.js';

const topology = storeTopology({ basePort: 8080, dataDir: '/d', repoRoot: '/r' });
const noDigest = '0000000000000000';

function peerOf(name: string, response: ScriptedPeer): ServicePeer {
  const spec = topology.find((candidate) => candidate.name === name);
  if (spec === undefined) throw new Error(`no ${name} in the topology`);
  const transport = new MemoryTransport(response, name);
  return {
    spec,
    transport,
    internal: transport,
    orders: new OrderClient(transport),
    catalog: new CatalogClient(transport),
  };
}

const json = (value: unknown): PeerAnswer => ({ kind: 'answer', status: 200, json: value });

function auditOf(replica: string, orders: readonly OrderView[], over: Partial<OrderAudit> = {}): OrderAudit {
  const index = orders.length * 2;
  return {
    replica,
    role: 'leader',
    term: 1,
    leader: 'order-3',
    lastLogIndex: index,
    commitIndex: index,
    appliedIndex: index,
    orders: orders.length,
    openIntents: 0,
    settledThrough: 0,
    hash: 'aa',
    soldDigest: noDigest,
    soldByProduct: [{ name: 'tux', quantity: orders.length }],
    ...over,
  };
}

/** A fake replica that lists two orders per page. */
function replica(name: string, orders: readonly OrderView[], over: Partial<OrderAudit> = {}): ServicePeer {
  return peerOf(name, ({ path }) => {
    if (path === '/audit') return json(auditOf(name, orders, over));
    if (!path.startsWith('/orders')) return json({});
    const after = Number(new URL(path, 'http://store').searchParams.get('after'));
    const rest = orders.filter(({ number }) => number > after);
    return json({ orders: rest.slice(0, 2), commitIndex: 9, appliedIndex: 9, more: rest.length > 2 });
  });
}

function catalog(sold: number): ServicePeer {
  const products = [{ name: 'tux', initial: 100, restocked: 0, sold, current: 100 - sold }];
  return peerOf('catalog', () => json({ epoch: 1, sequence: 3, products, soldDebits: sold, soldDigest: noDigest }));
}

const placed: readonly OrderView[] = [0, 1, 2].map((number) => ({ number, name: 'tux', quantity: 1 }));

describe('takeSnapshot, which reads the state of all toy store services once they are idle,', () => {
  it('reads all pages of orders from every replica of an idle store', async () => {
    const snapshot = await takeSnapshot({
      catalog: catalog(3),
      replicas: [replica('order-1', placed), replica('order-2', placed)],
    });

    expect(snapshot).toMatchObject({ kind: 'at-rest', replicas: [{ orders: placed }, { orders: placed }] });
  });

  it('parses a page that the replicas list alike once, and keeps their own orders where they differ', async () => {
    const dated = placed.map((order) => ({ ...order, time: '2027-01-04T02:31:00Z' }));
    const laterTime = [dated[0], dated[1], { ...dated[2], time: '2027-01-04T02:32:00Z' }] as OrderView[];
    const missingTime = [dated[0], placed[1], dated[2]] as OrderView[];
    const parse = jest.spyOn(JSON, 'parse');

    const snapshot = await takeSnapshot({
      catalog: catalog(3),
      replicas: [replica('order-1', dated), replica('order-2', laterTime), replica('order-3', missingTime)],
    });

    const parsedPages = parse.mock.calls.filter(([text]) => String(text).includes('"more"'));
    parse.mockRestore();
    const [first, second, third] = snapshot.kind === 'at-rest' ? snapshot.replicas.map(({ orders }) => orders) : [];
    expect([first, second, third]).toEqual([dated, laterTime, missingTime]);
    expect(second?.[0]).toBe(first?.[0]);
    expect(third?.[2]).toBe(first?.[2]);
    // Each replica sends two pages, and four of the six are distinct.
    expect(parsedPages).toHaveLength(4);
  });

  it('reports the store as busy while an order is still in progress', async () => {
    const snapshot = await takeSnapshot({
      catalog: catalog(3),
      replicas: [replica('order-1', placed, { openIntents: 1 })],
    });

    expect(snapshot).toMatchObject({ kind: 'at-work', reasons: ['order-1 has 1 open intent'] });
  });

  it('reports the store as busy, naming the replica, if a running replica does not respond', async () => {
    const silent = peerOf('order-2', () => ({ kind: 'stay_silent' }));

    const snapshot = await takeSnapshot({ catalog: catalog(3), replicas: [replica('order-1', placed), silent] });

    expect(snapshot).toMatchObject({ kind: 'at-work', reasons: [expect.stringMatching(/order-2 does not respond/)] });
  });

  it('reports the store as busy if the catalog is not running', async () => {
    const snapshot = await takeSnapshot({ catalog: undefined, replicas: [replica('order-1', placed)] });

    expect(snapshot).toMatchObject({ kind: 'at-work', reasons: ['the catalog is not running'] });
  });

  it('reports a store as busy if it changes while it is read', async () => {
    let polls = 0;
    const busy = peerOf('order-1', ({ path }) =>
      path === '/audit'
        ? json(auditOf('order-1', placed.slice(0, (polls += 1))))
        : json({ orders: placed.slice(0, polls), commitIndex: 9, appliedIndex: 9, more: false }),
    );

    const snapshot = await takeSnapshot({ catalog: catalog(3), replicas: [busy] });

    expect(snapshot).toMatchObject({ kind: 'at-work', reasons: ['orders were placed while they were being read'] });
  });
});

describe('verifyStore', () => {
  it('waits until the store is idle', async () => {
    let polls = 0;
    const settling = (): ServicePeer => replica('order-1', placed, { openIntents: (polls += 1) > 1 ? 0 : 1 });

    const report = await verifyStore(() => takeSnapshot({ catalog: catalog(3), replicas: [settling()] }));

    expect(report).toMatchObject({ ok: true, orders: 3 });
  });

  it('reports why the store is still busy when the wait times out', async () => {
    const members = { catalog: catalog(3), replicas: [replica('order-1', placed, { openIntents: 1 })] };

    const report = await verifyStore(() => takeSnapshot(members), { restWaitMs: 0 });

    expect(report).toMatchObject({
      ok: false,
      violations: [{ invariant: 'at-rest', detail: 'order-1 has 1 open intent' }],
    });
  });
});

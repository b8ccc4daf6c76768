import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { type Election, electionToken } from '@quorumkit/leader';
import { SystemClock } from '@quorumkit/leader/internal';
import { InMemoryNetwork, MemoryLogStore } from '@quorumkit/leader/internal/testing';
import { CatalogEpoch, StockStateMachine } from '@toystore/domain/catalog';
import { LogVersion } from '@toystore/domain/upgrade';
import { until } from '@toystore/harness';
import { CatalogApp } from './testing/catalog-app.js';
import { watchOpenings } from './testing/watch-openings.js';
import { ToyListParser } from './toys/toy-list-parser.js';

const ids = ['catalog', 'catalog-2', 'catalog-3'] as const;
const leaseMs = 600;
const sale = { intent: 5, name: 'tux', quantity: 3 };
const session = `${'a'.repeat(32)}.1`;
const waitTimeoutMs = 30_000;

let folder: string;
let network: InMemoryNetwork;
let catalogs: Map<string, CatalogApp>;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'stand-bys-'));
  network = new InMemoryNetwork(new SystemClock());
  catalogs = new Map();
  for (const id of ids) {
    await mkdir(join(folder, id));
    await writeFile(join(folder, id, 'toys.csv'), 'name,quantity,price\ntux,10,25.99\n');
    const store = new MemoryLogStore({ name: id });
    const member = { id, ids, network };
    const env = id === 'catalog' ? { CURRENCY: 'EUR' } : { CURRENCY: '' };
    catalogs.set(id, await CatalogApp.start({ store, folder: join(folder, id), leaseMs, member, env }));
  }
}, waitTimeoutMs);

afterEach(async () => {
  network.heal();
  await Promise.all([...catalogs.values()].map((catalog) => catalog.stop()));
  await rm(folder, { recursive: true });
}, waitTimeoutMs);

const electionOf = ({ app }: CatalogApp): Election => app.get<Election>(electionToken('catalog'));
const epochOf = ({ app }: CatalogApp): number | undefined => app.get(CatalogEpoch).current;

/** Returns the serving leader among these catalogs. While there is none, the first of them starts an election. */
function servingLeader(among: readonly string[] = ids): Promise<{ id: string; catalog: CatalogApp }> {
  return until('a catalog is serving as leader', () => {
    const found = [...catalogs].find(([id, each]) => among.includes(id) && electionOf(each).state().serving);
    if (found === undefined) electionOf(catalogs.get(among[0] ?? '') as CatalogApp).nominate();
    return found && { id: found[0], catalog: found[1] };
  });
}

const others = (id: string): readonly string[] => ids.filter((other) => other !== id);

describe('a group of three catalog replicas', () => {
  it('keeps the currency of its first leader after a failover to a standby that was given none', async () => {
    const leader = await servingLeader();

    await electionOf(leader.catalog).resign();
    const next = await servingLeader(others(leader.id));

    expect((await next.catalog.get('/store')).body).toEqual({ currency: 'EUR' });
  });

  it('serves sales and reads at the leader, while a follower responds with 421 and the leader’s id', async () => {
    const leader = await servingLeader();
    const standby = catalogs.get(others(leader.id)[0] ?? '') as CatalogApp;

    const sold = await leader.catalog.debit([sale]);
    await until('the stand-by knows the leader', () => electionOf(standby).state().leader);

    expect(sold.status).toBe(200);
    expect(await leader.catalog.quantityOf('tux')).toBe(7);
    const rejection = { status: 421, body: { type: 'urn:toystore:problem:not-leader', leader: leader.id } };
    expect(await standby.get('/products/tux')).toMatchObject(rejection);
    expect(await standby.get('/products')).toMatchObject(rejection);
    expect(await standby.get('/store')).toMatchObject(rejection);
    expect(await standby.get('/audit')).toMatchObject(rejection);
    expect(await standby.get('/audit?products=false')).toMatchObject(rejection);
    expect((await leader.catalog.get('/audit?products=false')).body).toMatchObject({ products: [], soldDebits: 1 });
    expect(await standby.debit([sale])).toMatchObject(rejection);
    expect(await standby.sendToys('name,quantity,price\nowl,1,1\n', 'apply=true')).toMatchObject(rejection);
    expect(await standby.subscriber('PUT', '/subscribers/x/heartbeat', {})).toMatchObject(rejection);
    await until('the stand-by has the sale', () => standby.app.get(StockStateMachine).ledger.soldDebits || undefined);
    expect((await standby.get('/audit/copy')).body).toMatchObject({ epoch: 0, soldDebits: 1 });
  });

  it("makes a new leader use higher stock versions than the old leader, and delay sales until the old leader's cache leases expire", async () => {
    const first = await servingLeader();
    await first.catalog.debit([sale]);
    const epoch = epochOf(first.catalog) as number;
    using opening = watchOpenings();

    network.announceGone(first.id);
    network.isolate(first.id, ids);
    const second = await servingLeader(others(first.id));
    const again = await second.catalog.debit([sale]);

    expect(opening.elapsedMs()).toBeGreaterThanOrEqual(leaseMs);
    expect(again.body['results']).toEqual([{ intent: 5, outcome: 'sold', costCents: 7797 }]);
    expect(await second.catalog.quantityOf('tux')).toBe(7);
    expect(epochOf(second.catalog)).toBeGreaterThan(epoch);
  });

  it('does not apply a stock correction again when it is retried after a failover', async () => {
    const payload = JSON.stringify({ key: 'a', action: 'set', name: 'tux', quantity: 50 });
    const headers = { 'content-type': 'application/json' };
    const request = { method: 'POST', url: '/toys/corrections', headers, payload } as const;
    const first = await servingLeader();
    // Skip the check that all members support the log format: the in-memory transport carries only Raft messages.
    jest.spyOn(first.catalog.app.get(LogVersion), 'upgradeBlockerFor').mockResolvedValue(undefined);
    await first.catalog.call(request);
    await first.catalog.debit([sale]);

    network.announceGone(first.id);
    network.isolate(first.id, ids);
    const second = await servingLeader(others(first.id));
    const retry = await second.catalog.call(request);

    expect(retry.json()).toMatchObject({ after: { quantity: 50 }, replayed: true });
    expect(await second.catalog.quantityOf('tux')).toBe(47);
    expect((await first.catalog.call(request)).statusCode).toBe(421);
  });

  it('responds to a dry run with 421 if the leader is deposed while it parses the list', async () => {
    const first = await servingLeader();
    const parser = first.catalog.app.get(ToyListParser);
    const parse = parser.parse.bind(parser);
    jest.spyOn(parser, 'parse').mockImplementation(async (list, options) => {
      network.announceGone(first.id);
      network.isolate(first.id, ids);
      await servingLeader(others(first.id));
      network.heal();
      await until('the first leader has stepped down', () => epochOf(first.catalog) === undefined || undefined);
      return parse(list, options);
    });

    const response = await first.catalog.sendToys('name,quantity,price\nowl,1,1\n', 'apply=false');

    expect(response.status).toBe(421);
  });

  it('serves no read and renews no cache lease at a partitioned leader that has not yet stepped down', async () => {
    const { id, catalog } = await servingLeader();
    const callbackUrl = 'http://127.0.0.1:9';
    const capability = 'c'.repeat(64);
    const registered = await catalog.subscriber('POST', '/subscribers', { id: 'x', session, callbackUrl, capability });
    const beat = { session, epoch: registered.body['epoch'], grant: registered.body['grant'], acknowledged: [] };
    const renewed = await catalog.subscriber('PUT', '/subscribers/x/heartbeat', beat);

    network.isolate(id, ids);
    const believes = electionOf(catalog).isLeader();
    const responses = await Promise.all([
      catalog.get('/products/tux'),
      catalog.get('/products'),
      catalog.subscriber('PUT', '/subscribers/x/heartbeat', beat),
    ]);

    expect(renewed).toMatchObject({ status: 200, body: { leaseMs } });
    expect(believes).toBe(true);
    expect(responses.map(({ status }) => status)).toEqual([421, 421, 421]);
  });
});

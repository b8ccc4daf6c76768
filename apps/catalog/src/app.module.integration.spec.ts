import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { productFields } from '@toystore/contracts';
import { MemoryLogStore } from '@quorumkit/leader/internal/testing';
import { StockStateMachine } from '@toystore/domain/catalog';
import { until } from '@toystore/harness';
import { RestockService } from './restock/restock.service.js';
import { CatalogApp } from './testing/catalog-app.js';
import { watchOpenings } from './testing/watch-openings.js';

let folder: string;
let store: MemoryLogStore;
let catalog: CatalogApp | undefined;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'catalog-app-'));
  store = new MemoryLogStore({ name: 'catalog' });
  await writeFile(join(folder, 'toys.csv'), 'name,quantity,price\ntux,10,25.99\nfox,1,3.50\n');
});

afterEach(async () => {
  await catalog?.stop();
  catalog = undefined;
  await rm(folder, { recursive: true });
});

async function start(options: { leaseMs?: number } = {}): Promise<CatalogApp> {
  catalog = await CatalogApp.start({ store, folder, ...options });
  return catalog;
}

async function restart(options: { leaseMs?: number } = {}): Promise<CatalogApp> {
  await catalog?.stop();
  catalog = undefined;
  return start(options);
}

const sale = { intent: 5, name: 'tux', quantity: 3 };
const problem = (code: string) => expect.objectContaining({ type: `urn:toystore:problem:${code}` });

describe('the catalog’s GET /products routes', () => {
  it('return a product together with the catalog version (epoch and sequence) at which it was read', async () => {
    const app = await start();

    const before = await app.get('/products/tux');
    await app.debit([sale]);
    const after = await app.get('/products/tux');

    expect(before).toMatchObject({ status: 200, body: { name: 'tux', priceCents: 2599, quantity: 10 } });
    expect(after.body).toMatchObject({ quantity: 7, epoch: before.body['epoch'] });
    expect(Number(after.body['sequence'])).toBeGreaterThan(Number(before.body['sequence']));
  });

  it('send a list only if it has changed since the caller’s ETag', async () => {
    const app = await start();
    const list = (tag: unknown) =>
      app.call({ method: 'GET', url: '/products', headers: { 'if-none-match': String(tag) } });
    const { etag } = (await list('"none"')).headers;

    const unchanged = await list(etag);
    await app.debit([sale]);
    const changed = await list(etag);

    expect([unchanged.statusCode, unchanged.body]).toEqual([304, '']);
    expect(changed.json()).toMatchObject({ products: [{ quantity: 7 }, {}] });
  });

  it('do not confirm the list of a replaced catalog that had the same version', async () => {
    const before = await (await start()).call({ method: 'GET', url: '/products' });
    store = new MemoryLogStore({ name: 'catalog' });
    await catalog?.stop();
    await rm(join(folder, 'catalog.csv'), { force: true });
    await writeFile(join(folder, 'toys.csv'), 'name,quantity,price\nowl,1,2\n');
    const headers = { 'if-none-match': String(before.headers.etag) };

    const after = await (await start()).call({ method: 'GET', url: '/products', headers });

    expect(after.json()).toEqual({
      ...before.json<object>(),
      products: [{ name: 'owl', quantity: 1, priceCents: 200 }],
    });
  });

  it('list the products in the order of toys.csv, all at the same catalog version', async () => {
    const app = await start();

    const { body } = await app.get('/products');

    expect(body).toMatchObject({
      products: [
        { name: 'tux', priceCents: 2599, quantity: 10 },
        { name: 'fox', priceCents: 350, quantity: 1 },
      ],
    });
    expect(body['sequence']).toBe((await app.get('/products/fox')).body['sequence']);
  });

  it('suggest the existing product name when the requested name differs only in letter case', async () => {
    const app = await start();

    expect((await app.get('/products/TUX')).body).toMatchObject({ similar: 'tux' });
    expect((await app.get('/products/owl')).body).not.toHaveProperty('similar');
  });

  it.each(['TUX', 'constructor', '__proto__', '=1'])(
    'respond with 404 and the catalog version for the unknown product name %s',
    async (name) => {
      const app = await start();

      expect(await app.get(`/products/${name}`)).toMatchObject({
        status: 404,
        body: { type: 'urn:toystore:problem:unknown-product', epoch: expect.any(Number), sequence: expect.any(Number) },
      });
    },
  );
});

describe('the catalog’s POST /debits (deducts ordered quantities from the stock)', () => {
  it('returns a result for each debit of a batch, in order', async () => {
    const app = await start();

    const { status, body } = await app.debit([
      sale,
      { intent: 6, name: 'fox', quantity: 2 },
      { intent: 7, name: 'ant', quantity: 1 },
    ]);

    expect(status).toBe(200);
    expect(body['results']).toEqual([
      { intent: 5, outcome: 'sold', costCents: 7797 },
      { intent: 6, outcome: 'insufficient_stock', costCents: 0 },
      { intent: 7, outcome: 'unknown_product', costCents: 0 },
    ]);
  });

  it('returns the catalog version that includes the sale', async () => {
    const app = await start();

    const { version } = await app.debit([sale]);

    const { body } = await app.get('/products/tux');
    expect(version).toBe(`${body['epoch']};${body['sequence']}`);
  });

  it('responds with 412 to an order leader of an older term, sells nothing, and counts the rejection', async () => {
    const app = await start();
    await app.debit([], { term: 3 });
    expect(await app.metricOf('toystore_catalog_fenced_batches_total')).toBe(0);

    const stale = await app.debit([sale], { term: 2 });

    expect(stale).toMatchObject({ status: 412, body: { type: 'urn:toystore:problem:stale-fence', term: 3 } });
    expect(await app.quantityOf('tux')).toBe(10);
    expect(await app.metricOf('toystore_catalog_fenced_batches_total')).toBe(1);
  });

  it('responds with 412 to delayed calls from a replaced order leader, for both repeated and new debits', async () => {
    const app = await start();
    await app.debit([sale], { term: 2 });
    await app.debit([], { term: 3, settledThrough: 4 });

    const late = await Promise.all([
      app.debit([sale], { term: 2 }),
      app.debit([{ intent: 6, name: 'tux', quantity: 1 }], { term: 2 }),
    ]);

    expect(late.map(({ status }) => status)).toEqual([412, 412]);
    expect(await app.quantityOf('tux')).toBe(7);
    expect((await app.debit([sale], { term: 3 })).body['results']).toEqual([
      { intent: 5, outcome: 'sold', costCents: 7797 },
    ]);
  });

  it.each([
    ['no fields', {}],
    ['a negative quantity', { term: 1, settledThrough: 0, debits: [{ ...sale, quantity: -1 }] }],
    ['a debit without an id', { term: 1, settledThrough: 0, debits: [{ name: 'tux', quantity: 1 }] }],
  ])('responds with 400 to a body with %s', async (_what, body) => {
    const app = await start();

    expect(await app.post(body)).toMatchObject({ status: 400, body: problem('validation-failed') });
  });
});

describe('the catalog after a restart', () => {
  it('still has its stock, its debit results and the highest leader term seen, and increases its restart counter (epoch)', async () => {
    const first = await start();
    const epoch = Number((await first.get('/products/tux')).body['epoch']);
    await first.debit([sale], { term: 4 });

    const second = await restart();
    const again = await second.debit([sale], { term: 4 });

    expect(again.body['results']).toEqual([{ intent: 5, outcome: 'sold', costCents: 7797 }]);
    expect(await second.quantityOf('tux')).toBe(7);
    expect(Number((await second.get('/products/tux')).body['epoch'])).toBeGreaterThan(epoch);
    expect(await second.debit([], { term: 3 })).toMatchObject({ status: 412 });
    expect((await second.get('/audit')).body).toMatchObject({ soldDebits: 1 });
  });

  it('does not read toys.csv again, because its log is the source of truth', async () => {
    await start();
    await writeFile(join(folder, 'toys.csv'), 'broken');

    const second = await restart();

    expect(await second.quantityOf('tux')).toBe(10);
  });

  it('acknowledges no sale until the cache leases granted before the restart expire, but serves reads', async () => {
    await start({ leaseMs: 400 });
    using opening = watchOpenings();
    const app = await restart({ leaseMs: 400 });

    const debited = app.debit([sale]);
    const read = await app.get('/products/fox');
    await debited;

    expect(read.status).toBe(200);
    expect(opening.elapsedMs()).toBeGreaterThanOrEqual(400);
    expect(await app.quantityOf('tux')).toBe(7);
  });
});

describe('the catalog after a restart with a different cache lease duration', () => {
  it('delays sales until the longer leases from before the restart expire, then records the shorter duration', async () => {
    await start({ leaseMs: 800 });
    using opening = watchOpenings();
    const app = await restart({ leaseMs: 100 });
    const { ledger } = app.app.get(StockStateMachine);

    const [soldAfterMs, recordedAfterMs] = await Promise.all([
      app.debit([sale]).then(opening.elapsedMs),
      until(() => ledger.longestLeaseMs !== 800).then(opening.elapsedMs),
    ]);

    expect(soldAfterMs).toBeGreaterThanOrEqual(800);
    // A timer can fire slightly early by this clock.
    expect(recordedAfterMs).toBeGreaterThan(790);
    expect(ledger.longestLeaseMs).toBe(100);
  });

  it('records the new duration in its log during startup if it is longer than the previous one', async () => {
    const first = await start({ leaseMs: 100 });
    expect(first.app.get(StockStateMachine).ledger.longestLeaseMs).toBe(100);

    const second = await restart({ leaseMs: 700 });

    expect(second.app.get(StockStateMachine).ledger.longestLeaseMs).toBe(700);
  });
});

describe('the catalog at its first start', () => {
  it('fails to start and lists every problem when toys.csv is invalid', async () => {
    await writeFile(join(folder, 'toys.csv'), 'name,quantity,price\ntux,-1,25.99\ntux,1,free\n');

    await expect(start()).rejects.toThrow(/line 2: quantity "-1"[^]*line 3: name "tux"[^]*line 3: price "free"/);

    await writeFile(join(folder, 'toys.csv'), 'name,quantity,price\ntux,1,25.99\n');
    expect(await (await start()).quantityOf('tux')).toBe(1);
  });

  it('fails to start and names the file when toys.csv is missing', async () => {
    await rm(join(folder, 'toys.csv'));

    await expect(start()).rejects.toThrow(/toys\.csv[^]*a file that can be read/);
  });
});

describe('the catalog’s /toys routes (CSV import and export)', () => {
  const list = 'name;quantity;price\ntux;99;19,99\nowl;5;1,50\n';

  it('preview the changes of a CSV file with apply=false, and store them durably with apply=true', async () => {
    const app = await start();
    await app.debit([sale]);

    const preview = await app.sendToys(list, 'apply=false');
    const before = await app.get('/products/owl');
    const done = await app.sendToys(list, 'apply=true');

    const changes = {
      added: [{ name: 'owl', quantity: 5, priceCents: 150 }],
      repriced: [{ name: 'tux', fromCents: 2599, toCents: 1999 }],
      unchanged: 0,
      unlisted: 1,
    };
    const reading = expect.objectContaining({ columnsIgnored: [], skippedCount: 0 });
    expect(preview).toEqual({ status: 200, body: { applied: false, ...changes, reading } });
    expect(before.status).toBe(404);
    expect(done).toEqual({ status: 200, body: { applied: true, ...changes, reading } });
    expect((await (await restart()).get('/products')).body['products']).toEqual([
      { name: 'tux', priceCents: 1999, quantity: 7 },
      { name: 'fox', priceCents: 350, quantity: 1 },
      { name: 'owl', priceCents: 150, quantity: 5 },
    ]);
  });

  it('reject the whole CSV file if one row is invalid, and report the line of that row', async () => {
    const app = await start();

    const response = await app.sendToys(`${list}cat;1;free\n`, 'apply=true');

    expect(response).toMatchObject({ status: 400, body: problem('validation-failed') });
    expect(response.body['detail']).toMatch(/nothing was changed: \n {2}line 4: price "free": it must be an amount/);
    expect((await app.get('/products/owl')).status).toBe(404);
  });

  it('export a CSV file that changes nothing when it is imported again', async () => {
    const app = await start();
    await app.sendToys('name,quantity,price\n"=1+1, ""big""",5,1000\n', 'apply=true');

    const { body, headers } = await app.call({ method: 'GET', url: '/toys' });

    expect(headers['content-type']).toBe('text/csv; charset=utf-8');
    expect(await app.sendToys(body, 'apply=true')).toMatchObject({ body: { added: [], repriced: [], unchanged: 3 } });
  });

  it('reject an import that would exceed the catalog’s limit of 10,000 toys', async () => {
    const longest = Array.from({ length: 10_000 }, (_, n) => `${'🐧'.repeat(59)}${10_000 + n},1,1\n`);
    await writeFile(join(folder, 'toys.csv'), `name,quantity,price\n${longest.join('')}`);

    const app = await start();
    const more = await app.sendToys('name,quantity,price\nowl,1,1\n', 'apply=true');

    expect((await app.get('/products')).body['products']).toHaveLength(10_000);
    expect(more.body['detail']).toContain('there would be 10001 toys');
  });
});

describe('the catalog’s RestockService', () => {
  it('refills sold-out toys, and the audit shows the restocked units', async () => {
    const app = await start();
    await app.debit([{ intent: 1, name: 'fox', quantity: 1 }, sale]);

    await app.app.get(RestockService).round();

    expect((await app.get('/audit')).body['products']).toEqual([
      { name: 'tux', initial: 10, restocked: 0, sold: 3, current: 7 },
      { name: 'fox', initial: 1, restocked: 100, sold: 1, current: 100 },
    ]);
  });
});

describe('catalog.csv', () => {
  it('contains the final stock after the catalog has stopped', async () => {
    const app = await start();
    await app.debit([sale]);

    await app.stop();
    catalog = undefined;

    const header = ['name,quantity,price', ...productFields()].join();
    const gaps = ','.repeat(productFields().length);
    expect(await readFile(join(folder, 'catalog.csv'), 'utf8')).toBe(
      `\ufeff${header}\ntux,7,25.99${gaps}\nfox,1,3.50${gaps}\n`,
    );
  });
});

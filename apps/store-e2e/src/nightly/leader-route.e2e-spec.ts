import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { UndiciTransport } from '@toystore/contracts';
import type { StatusReport } from '@toystore/lab';
import { buildInputs, copyCheckout } from '@toystore/packing/checkout-copy';
import { HmacAuthenticator } from '@toystore/service';
import { type RunningLab, startLab } from '../lab-up.js';
import { namedBlock } from '../named-block.js';
import { until } from '../store-under-test.js';

jest.setTimeout(600_000);

const toy = "ball/bat? #1, 100% kid's café";
const soldPath = (name: string): string => `/orders/sold/${encodeURIComponent(name)}`;

let copy: string;
let dataDir: string;
let store: RunningLab;

const labMain = (): string => join(copy, 'tools/lab/dist/main.js');
const lab = (...args: string[]): string => node(labMain(), ...args, '--data-dir', dataDir);
const status = (): StatusReport => JSON.parse(lab('status', '--json')) as StatusReport;

function node(...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: copy, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${args.join(' ')} failed:\n${stdout}${stderr}`);
  return stdout;
}

function edit(path: string, change: (text: string) => string): void {
  writeFileSync(join(copy, path), change(readFileSync(join(copy, path), 'utf8')));
}

function addRoute(app: 'order' | 'frontend', blocks: 'replica' | 'frontend'): void {
  const members = (): string => namedBlock(`${blocks}-members`);
  edit(
    `apps/${app}/src/orders/orders.controller.ts`,
    (text) => `${namedBlock(`${blocks}-imports`)}\n${text.replace(/constructor\(.*?\) \{\}/s, members)}`,
  );
  node('node_modules/typescript7/bin/tsc', '--build', `apps/${app}/tsconfig.lib.json`);
}

async function start(): Promise<void> {
  dataDir = mkdtempSync(join(copy, 'store-'));
  writeFileSync(join(copy, 'toys.csv'), `name,quantity,price\n"${toy}",100,9.99\n`);
  store = await startLab(dataDir, [], {
    main: labMain(),
    env: { ORDER_DEADLINE_MS: '60s', TOYS_CSV: join(copy, 'toys.csv') },
  });
}

async function sold(name: string): Promise<unknown> {
  return (await fetch(store.url + soldPath(name))).json();
}

async function buy(quantity: number): Promise<void> {
  await until(`an order of ${quantity} is placed`, async () => {
    const response = await fetch(`${store.url}/orders`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': `buy-${quantity}` },
      body: JSON.stringify({ name: toy, quantity }),
    });
    return response.ok;
  });
}

/** Calls the route of one replica directly, and returns the status. */
async function statusAt({ name, url }: { readonly name: string; readonly url: string }): Promise<number> {
  const secret = readFileSync(join(dataDir, 'cluster-secret'), 'utf8').trim();
  const signer = new HmacAuthenticator({ self: 'lab', secret });
  const transport = new UndiciTransport({ baseUrl: url, receiver: name, sign: (call) => signer.sign(call) });
  try {
    return (await transport.request({ method: 'GET', path: soldPath(toy), deadlineMs: 60_000 })).status;
  } finally {
    await transport.close();
  }
}

beforeAll(() => {
  copy = realpathSync(mkdtempSync(join(tmpdir(), 'toystore-leader-route-')));
  copyCheckout(copy, buildInputs());
  writeFileSync(join(copy, 'libs/contracts/src/orders/units-sold.ts'), namedBlock('leader-dto'));
  edit('libs/contracts/src/index.ts', (text) => text + namedBlock('leader-export'));
  addRoute('frontend', 'frontend');
});

afterEach(() => store.end('SIGTERM'));

afterAll(() => rmSync(copy, { recursive: true, force: true }));

describe('the recipe for a route that reads from the leader [needs POSIX signals]', () => {
  it('responds with 502 while only the frontend has the route', async () => {
    await start();

    expect(await sold(toy)).toMatchObject({ status: 502, detail: expect.stringContaining('does not have this route') });
  });

  describe('once the replicas have the route', () => {
    beforeAll(() => addRoute('order', 'replica'));

    it('reads every acknowledged order through a failover, and never from a follower', async () => {
      await start();
      await buy(2);
      expect(await sold(toy)).toEqual({ data: { name: toy, quantity: 2 } });
      expect(await sold('tux')).toEqual({ data: { name: 'tux', quantity: 0 } });
      await buy(3);
      const replicas = status().services.filter(({ kind }) => kind === 'order');
      // The replica with the highest priority takes over if another one was elected first.
      await until('order-3 serves the route, and the followers respond with 421', async () => {
        return (await Promise.all(replicas.map(statusAt))).join() === '421,421,200';
      });

      process.kill(replicas[2]?.pid as number, 'SIGKILL');

      expect(await sold(toy)).toEqual({ data: { name: toy, quantity: 5 } });
      await buy(4);
      expect(await sold(toy)).toEqual({ data: { name: toy, quantity: 9 } });
    });
  });
});

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import { Relay } from '@toystore/harness';
import type { StatusReport } from '@toystore/lab';
import { metStall } from './stalls.js';
import { until } from './store-under-test.js';
import { workspace } from './task-graph.js';

jest.setTimeout(180_000);

const catalogs = ['catalog-1', 'catalog-2', 'catalog-3'];
const replicas = ['order-1', 'order-2', 'order-3'];
const attemptsMax = 3;
const CLUSTER_SECRET = 's'.repeat(32);
const ports = new Map<string, number>();
const links: Relay[] = [];
const children: { child: ChildProcess; exited: Promise<unknown> }[] = [];
let roundTripMs = (_from: string, _to: string) => 0;
let folder: string;
let shop: string;

async function urlOf(to: string, from: string) {
  const port = ports.get(to) ?? 0;
  if (from === to || from === 'lab') return `http://127.0.0.1:${port}`;
  const link = await Relay.to(port, { roundTripMs: () => roundTripMs(from, to), delaysHandshake: true });
  links.push(link);
  return `http://127.0.0.1:${link.port}`;
}

async function settingsOf(from: string) {
  const list = async (names: string[]) =>
    (await Promise.all(names.map(async (to) => `${to}=${await urlOf(to, from)};1`))).join();
  return { CLUSTER_SECRET, MEMBERS: await list(replicas), CATALOG_MEMBERS: await list(catalogs) };
}

function start(NODE_ID: string, settings: Record<string, string>) {
  const env = {
    NODE_ID,
    PORT: String(ports.get(NODE_ID)),
    DATA_DIR: join(folder, NODE_ID),
    LOG_LEVEL: 'error',
    ...settings,
  };
  const main = join(workspace, 'apps', NODE_ID.replace(/-\d$/, ''), 'bundle/main.js');
  const child = spawn(process.execPath, [main], { cwd: workspace, env, stdio: ['ignore', 'inherit', 'inherit'] });
  children.push({ child, exited: once(child, 'exit') });
}

function lab(...args: string[]): Promise<string> {
  const command = [join(workspace, 'tools/lab/dist/main.js'), ...args, '--env', join(folder, 'store.env')];
  return new Promise((resolve) => execFile(process.execPath, command, (_error, out, err) => resolve(out || err)));
}

const status = async () => JSON.parse(await lab('status', '--json')) as StatusReport;
const termsIn = ({ services }: StatusReport) => services.map(({ term }) => term);

async function request(path: string, order?: object) {
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(order) };
  const response = await fetch(shop + path, order && post);
  return { status: response.status, body: (await response.json()) as { data: Record<string, number> } };
}

/**
 * Three shoppers each buy their own toy twice, so each of them knows its exact stock. Rejects if a successful response
 * has wrong data, and otherwise returns the requests that failed.
 */
async function failedRequests(): Promise<string[]> {
  const failed: string[] = [];
  const succeeded = async (path: string, order?: object) => {
    const { status, body } = await request(path, order);
    if (status === 200) return body;
    failed.push(`${path}: ${status} ${JSON.stringify(body)}`);
    return undefined;
  };
  const shopping = ['tux', 'fox', 'whale'].map(async (name) => {
    const first = await succeeded(`/products/${name}`);
    if (first === undefined) return;
    for (const sold of [1, 2]) {
      const placed = await succeeded('/orders', { name, quantity: 1 });
      if (placed === undefined) return;
      const paths = [`/products/${name}`, `/orders/${placed.data['order_number']}`, '/products', '/health/ready'];
      const [product, order] = await Promise.all(paths.map((path) => succeeded(path)));
      if (product) expect(product).toMatchObject({ data: { quantity: Number(first.data['quantity']) - sold } });
      if (order) expect(order).toMatchObject({ data: { name } });
    }
  });
  await Promise.all(shopping);
  return failed;
}

async function untilOpen(): Promise<void> {
  const succeeds = (...args: Parameters<typeof request>) =>
    request(...args).then(
      ({ status }) => status === 200,
      () => false,
    );
  await until('the frontend is ready', () => succeeds('/health/ready'), 90_000);
  await until('the store sells', () => succeeds('/orders', { name: 'lego', quantity: 1 }), 60_000);
  await until('all members take part', async () => termsIn(await status()).every(Boolean), 60_000);
}

/**
 * Repeats an observation, whatever its result, if this process stalled during it. The links run in this process, so
 * such a stall is an outage of the network, which rightly fails requests and starts elections.
 */
async function withoutStall<T>(observe: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    const startedAtMs = performance.now();
    const observed = await observe();
    if (attempt === attemptsMax || !metStall(startedAtMs)) return observed;
    roundTripMs = () => 0;
    await untilOpen();
  }
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'toystore-slow-'));
  for (const name of [...catalogs, ...replicas, 'frontend-1']) ports.set(name, await freePort());
  const lines = Object.entries(await settingsOf('lab')).map(([name, value]) => `${name}=${value}\n`);
  writeFileSync(join(folder, 'store.env'), lines.join(''));
  for (const name of catalogs) start(name, { CLUSTER_SECRET, MEMBERS: (await settingsOf(name)).CATALOG_MEMBERS });
  for (const name of replicas) start(name, await settingsOf(name));
  const PORT = String(await freePort());
  const internal = {
    INTERNAL_PORT: String(ports.get('frontend-1')),
    CALLBACK_URL: await urlOf('frontend-1', 'catalogs'),
  };
  start('frontend-1', { ...(await settingsOf('frontend-1')), ...internal, PORT });
  shop = `http://127.0.0.1:${PORT}`;
  await untilOpen();
});

afterAll(async () => {
  for (const { child } of children) child.kill('SIGKILL');
  await Promise.all(children.map(({ exited }) => exited));
  for (const link of links) link.close();
  rmSync(folder, { recursive: true });
});

describe('a store with three catalogs on slow links', () => {
  it.each([200, 300, 400])('fails no request and keeps its leaders at round trips of %i ms', async (ms) => {
    const { before, failed, after } = await withoutStall(async () => {
      const before = await status();
      roundTripMs = () => ms;
      return { before, failed: await failedRequests(), after: await status() };
    });

    expect(failed).toEqual([]);
    expect(termsIn(after)).toEqual(termsIn(before));
  });

  it('fails no request if only the leaders are slow, and status names them', async () => {
    const { leaders, failed, report } = await withoutStall(async () => {
      const { leader, catalogLeader } = await status();
      const machine = [leader, catalogLeader, 'catalogs'];
      roundTripMs = (from, to) => (machine.includes(from) === machine.includes(to) ? 0 : 400);
      return { leaders: [catalogLeader, leader], failed: await failedRequests(), report: await lab('status') };
    });

    expect(failed).toEqual([]);
    expect(report.match(/^\S+(?= is slow: .* takes \d+ ms)/gm)?.sort()).toEqual(leaders);
  });

  it('serves cache hits again when the links recover, and keeps every invariant', async () => {
    roundTripMs = () => 0;

    await until('a read is a hit', async () =>
      /; hit/.test((await fetch(`${shop}/products/tux`)).headers.get('cache-status') ?? ''),
    );

    expect(await lab('verify')).toContain('Every invariant holds');
    await until('status names no slow member', async () => (await status()).slow === undefined);
  });
});

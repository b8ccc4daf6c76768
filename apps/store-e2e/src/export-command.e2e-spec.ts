import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { UndiciTransport } from '@toystore/contracts';
import { labMain, type RunningLab, startLab } from './lab-up.js';
import { StallTolerantClient } from './stall-tolerant-client.js';
import { until } from './store-under-test.js';

const proxies: Server[] = [];
let folder: string;
let dataDir: string;
let store: RunningLab;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'toystore-export-command-'));
  dataDir = join(folder, 'store');
  store = await startLab(dataDir, ['--no-restock']);
}, 240_000);

afterAll(async () => {
  for (const proxy of proxies) proxy.close().closeAllConnections();
  await store.end('SIGTERM');
  await rm(folder, { recursive: true, force: true });
}, 120_000);

/** Runs a lab command without a usable temporary folder, as in a read-only container. */
async function lab(args: readonly string[], { input = '', isOutputClosed = false } = {}) {
  const env = { ...process.env, TMPDIR: join(dataDir, 'cluster-secret', 'unusable') };
  const child = spawn(process.execPath, [labMain, ...args, '--data-dir', dataDir], { env, cwd: folder });
  child.stdin.end(input);
  if (isOutputClosed) child.stdout.destroy();
  const [stdout, stderr] = await Promise.all([
    isOutputClosed ? '' : text(child.stdout),
    text(child.stderr),
    once(child, 'exit'),
  ]);
  return { code: child.exitCode, stdout, stderr };
}

interface ProxyRules {
  readonly beforeDownload?: () => Promise<unknown>;
  readonly lacksCapture?: boolean;
}

async function proxyTo(url: string, { beforeDownload, lacksCapture }: ProxyRules): Promise<string> {
  const proxy = createServer(({ url: path = '', method, headers }, response) => {
    if (lacksCapture && path.startsWith('/audit/capture')) return void response.writeHead(404).end();
    request(url + path, { method, headers, agent: false }, (upstream) => {
      const isDownload = upstream.headers['content-type'] === 'application/octet-stream';
      void Promise.resolve(isDownload && beforeDownload?.()).then(() =>
        upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers)),
      );
    })
      .on('error', () => response.destroy())
      .end();
  });
  proxies.push(proxy);
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

/** Returns an environment file that reaches the store through proxies. */
async function proxiedSettings(rules: { readonly order: ProxyRules; readonly catalog: ProxyRules }): Promise<string> {
  const { services } = JSON.parse((await lab(['status', '--json'])).stdout) as {
    services: { name: string; kind: string; url: string }[];
  };
  const members = async (kind: 'order' | 'catalog'): Promise<string> => {
    const group = services.filter((service) => service.kind === kind);
    return (
      await Promise.all(group.map(async ({ name, url }) => `${name}=${await proxyTo(url, rules[kind])};1`))
    ).join();
  };
  const file = join(folder, 'store.env');
  await writeFile(
    file,
    `CLUSTER_SECRET_FILE='${join(dataDir, 'cluster-secret')}'\nMEMBERS=${await members('order')}\nCATALOG_MEMBERS=${await members('catalog')}\n`,
  );
  return file;
}

describe('lab export', () => {
  it('succeeds twice concurrently, while the store sells during the downloads', async () => {
    let downloads = 0;
    const transport = new UndiciTransport({ baseUrl: store.url, receiver: 'store', connections: 1 });
    const sale = until('all states are captured', () => Promise.resolve(downloads >= 4), 60_000)
      .then(() =>
        new StallTolerantClient(transport).placeOrder({ name: 'tux', quantity: 1, key: 'a', deadlineMs: 60_000 }),
      )
      .finally(() => transport.close());
    const beforeDownload = (): Promise<unknown> => {
      downloads += 1;
      return sale;
    };
    const env = await proxiedSettings({ order: { beforeDownload }, catalog: { beforeDownload } });

    const results = await Promise.all(['-', 'backup'].map((file) => lab(['export', file, '--env', env])));

    expect(await sale).toMatchObject({ kind: 'placed' });
    expect(results).toMatchObject([{ code: 0, stderr: expect.stringContaining('has 0 orders') }, { code: 0 }]);
  }, 240_000);

  it('names the lab to use if the order leader is too old to capture its state', async () => {
    const env = await proxiedSettings({ order: { lacksCapture: true }, catalog: {} });

    expect(await lab(['export', 'backup', '--env', env])).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/no file was written.*Use the lab of the store's release/),
    });
  }, 120_000);

  it('writes only the data to standard output, which a dry run reads with its settings', async () => {
    const { stdout: input } = await lab(['export', '-']);
    const { stdout } = await lab(['import', '-', '--dry-run', '--json'], { input });
    const toys = await lab(['toys', 'export', '-']);

    expect(input).toMatch(/^\{"format".*"sha256":"\w+"\}\n$/s);
    expect(JSON.parse(stdout)).toMatchObject({ isRestocking: false });
    expect(toys).toMatchObject({ stdout: expect.stringContaining('tux,'), stderr: expect.stringContaining('written') });
  }, 120_000);

  it('fails on a broken pipe, and leaves a copy and the settings if it has stopped the store', async () => {
    const { code, stderr } = await lab(['export', '-', '--down'], { isOutputClosed: true });
    const [, copy = ''] = /complete export is in (.*)\.\n/.exec(stderr) ?? [];

    expect(code).toBe(1);
    expect(await lab(['import', copy, '--dry-run'])).toMatchObject({ code: 0 });
    expect((await lab(['export', '-', '--offline'])).stdout).toContain('"isRestocking":false');
  }, 120_000);
});

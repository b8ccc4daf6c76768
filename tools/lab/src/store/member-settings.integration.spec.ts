import { afterEach, describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { freePort } from '@quorumkit/leader/testing';
import { type KnownFrontend, type SettingsAudit, UndiciTransport } from '@toystore/contracts';
import { lengthenDeadlines } from '@toystore/harness';
import { statusTable } from '../cli/tables.js';
import { hostsWithoutFrontend } from '../observation/find-frontends.js';
import type { ServiceStatus, StatusReport } from '../observation/status-report.js';
import { runOnMembers } from './member-store.js';

lengthenDeadlines(UndiciTransport);

const servers: Server[] = [];
afterEach(() => servers.splice(0).forEach((server) => server.close()));

/** Starts a fake process, and resolves to its URL. Without `settings`, it responds to their query with 404. */
async function serve(role: string, settings?: SettingsAudit): Promise<string> {
  const bodies = new Map<string | undefined, unknown>([
    ['/leader/status', { role, term: 1 }],
    ['/health/live', {}],
    ['/audit/settings', settings],
  ]);
  const server = createServer(({ url }, response) => {
    response.writeHead(bodies.get(url) === undefined ? 404 : 200).end(JSON.stringify(bodies.get(url) ?? {}));
  });
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const frontend = async (id: string, currency?: string): Promise<KnownFrontend> => ({
  id,
  url: await serve('', currency === undefined ? undefined : { currency, host: '0.0.0.0', port: 8080 }),
});

/** Runs `status` on a store whose first catalog is the leader. */
async function statusOf(...catalogs: readonly (SettingsAudit | undefined)[]): Promise<StatusReport> {
  const urls = await Promise.all(catalogs.map((each, offset) => serve(offset === 0 ? 'leader' : 'follower', each)));
  const environment = {
    CLUSTER_SECRET: 'a'.repeat(32),
    MEMBERS: `order-1=${await serve('leader')};1`,
    CATALOG_MEMBERS: urls.map((url, offset) => `catalog-${offset + 1}=${url};1`).join(),
  };
  return (await runOnMembers(environment, { kind: 'status' })) as StatusReport;
}

const usual = { currency: 'EUR', isRestocking: true, toyList: 'aaaa' };

describe('status --env', () => {
  it('names the processes that differ in currency, restocking or toy list', async () => {
    const frontends = [await frontend('frontend-1', 'EUR'), await frontend('frontend-2', 'USD')];

    const report = await statusOf({ ...usual, frontends }, usual, { ...usual, isRestocking: false, toyList: 'bbbb' });

    expect(statusTable(report).split('\n')).toEqual(
      expect.arrayContaining([
        'CURRENCY differs: EUR (catalog-1, catalog-2, catalog-3, frontend-1); USD (frontend-2).',
        'RESTOCK differs: on (catalog-1, catalog-2); off (catalog-3).',
        expect.stringMatching(/toy list .* differs: aaaa \(catalog-1, catalog-2\); bbbb \(catalog-3\)/),
      ]),
    );
  });

  it("lists the leading catalog's frontends apart from the members, including a dead one", async () => {
    const dead = { id: 'frontend-2', url: `http://127.0.0.1:${await freePort()}` };
    const former = { ...usual, frontends: [{ ...dead, id: 'replaced' }] };

    const report = await statusOf({ ...usual, frontends: [dead, await frontend('frontend-1', 'EUR')] }, former, usual);

    expect(report.services).toHaveLength(4);
    expect(report.frontends).toMatchObject([
      { name: 'frontend-1', state: 'running', url: 'http://127.0.0.1:8080' },
      { name: 'frontend-2', state: 'silent' },
    ]);
    expect(statusTable(report)).toContain('frontend-2: unreachable from this machine.');
  });

  it('finds no difference with processes that do not report their settings', async () => {
    const report = await statusOf({ ...usual, frontends: [await frontend('frontend-1')] }, undefined, usual);

    expect(report).toMatchObject({ frontends: [{ name: 'frontend-1', state: 'running' }] });
    expect(report.differences).toBeUndefined();
  });

  it('says that there is no frontend only if the leading catalog can know that', async () => {
    const [known, unknown] = [{ ...usual, frontends: [] }, undefined];

    expect(statusTable(await statusOf(known, unknown, unknown))).toContain('No frontend is known');
    expect(statusTable(await statusOf(unknown, known, known))).not.toContain('No frontend is known');
  });
});

describe('hostsWithoutFrontend', () => {
  const on = (kind: string, hosts: readonly number[]): ServiceStatus[] =>
    hosts.map((host) => ({ kind, url: `http://127.0.0.${host}:1` }) as ServiceStatus);

  it.each([
    ['names the machine whose frontend is gone', [1, 2], ['127.0.0.3']],
    ['names none if every machine has a frontend', [1, 2, 3], []],
    ['names none if the frontends have hosts of their own', [1, 9], []],
  ])('%s', async (_, frontends, expected) => {
    expect(await hostsWithoutFrontend(on('order', [1, 2, 3]), on('frontend', frontends))).toEqual(expected);
  });
});

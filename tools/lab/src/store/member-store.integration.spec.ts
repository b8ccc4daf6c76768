import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { freePort } from '@quorumkit/leader/testing';
import { UndiciTransport } from '@toystore/contracts';
import { lengthenDeadlines } from '@toystore/harness';
import { HmacAuthenticator, type UnauthenticatedCallError } from '@toystore/service';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { statusTable } from '../cli/tables.js';
import type { LabCommand } from '../control/lab-command.js';
import type { StatusReport } from '../observation/status-report.js';
import type { VerifyReport } from '../verification/verify-report.js';
import { runOnMembers } from './member-store.js';

const secret = 'a'.repeat(32);

describe('runOnMembers, which runs a CLI command against a store that was deployed separately', () => {
  let folder: string;
  beforeEach(() => void (folder = temporaryFolder()));

  const verify = { kind: 'verify', restWaitMs: 0, acknowledged: [] } as const;

  it('queries every configured address, and can read the cluster secret from a file', async () => {
    const url = `http://127.0.0.1:${await freePort()}`;
    const file = join(folder, 'secret');
    writeFileSync(file, secret, { mode: 0o600 });
    const settings = { CLUSTER_SECRET_FILE: file, MEMBERS: `order-7=${url};1`, CATALOG_URL: url };

    const report = (await runOnMembers(settings, verify)) as VerifyReport;
    const status = (await runOnMembers(settings, { kind: 'status' })) as StatusReport;

    expect(report.violations.map(({ detail }) => detail)).toEqual(
      expect.arrayContaining([
        expect.stringContaining('order-7 does not respond'),
        expect.stringContaining('the catalog does not respond'),
      ]),
    );
    expect(status).toMatchObject({
      leader: null,
      ordersUnknown: 'no leader was found, but 1 of 1 order replica could not be queried',
      services: [
        { name: 'catalog', state: 'silent' },
        { name: 'order-7', state: 'silent' },
      ],
    });
  });

  it('sends no request without the cluster secret, and does not generate a secret', async () => {
    const file = join(folder, 'secret');

    await expect(runOnMembers({}, verify)).rejects.toThrow(/Neither CLUSTER_SECRET nor .*No request was sent/);
    await expect(runOnMembers({ CLUSTER_SECRET_FILE: file }, verify)).rejects.toThrow(/which does not exist/);
    expect(existsSync(file)).toBe(false);
  });

  it('reports an invalid setting as a usage error with exit code 2', async () => {
    const file = join(folder, 'secret');
    writeFileSync(file, 'short', { mode: 0o600 });

    for (const settings of [{ CLUSTER_SECRET: 'short' }, { CLUSTER_SECRET_FILE: file }])
      await expect(runOnMembers(settings, verify)).rejects.toMatchObject({ code: 'invalid-command', exitCode: 2 });
  });

  it('rejects commands that stop a process or inject a fault', async () => {
    const kill = { kind: 'kill', name: 'order-1', signal: 'SIGKILL' } as const;

    await expect(runOnMembers({ CLUSTER_SECRET: secret }, kill)).rejects.toMatchObject({ code: 'not-available' });
  });
});

describe("cluster members that reject the CLI's credentials", () => {
  let restoreDeadlines: () => void;
  beforeAll(() => void (restoreDeadlines = lengthenDeadlines(UndiciTransport)));
  afterAll(() => restoreDeadlines());
  const servers: Server[] = [];
  afterEach(() => servers.splice(0).forEach((server) => server.close()));
  const otherSecret = 'b'.repeat(32);

  /**
   * Starts a fake group member that reports itself as the leader and verifies signatures with the real authenticator.
   * Resolves to its URL.
   */
  async function member(self: string, options: { secret: string }): Promise<string> {
    const authenticator = new HmacAuthenticator({ self, ...options });
    const server = createServer(({ method = '', url: path = '', headers }, response) => {
      try {
        authenticator.verify({ method, path, headers, body: Buffer.alloc(0) });
        response.end(JSON.stringify({ role: 'leader', term: 1, fit: true }));
      } catch (error) {
        response.writeHead(401, { 'www-authenticate': (error as UnauthenticatedCallError).wwwAuthenticate }).end();
      }
    });
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  async function settingsFor(...replicas: readonly string[]): Promise<Record<string, string>> {
    return {
      CLUSTER_SECRET: secret,
      CATALOG_URL: await member('catalog', { secret: otherSecret }),
      MEMBERS: replicas.map((url, offset) => `order-${offset + 1}=${url};1`).join(),
    };
  }

  it('are listed separately from unreachable members, and leave it unknown whether orders are accepted', async () => {
    const settings = await settingsFor(
      await member('order-1', { secret: otherSecret }),
      await member('order-9', { secret }),
      `http://127.0.0.1:${await freePort()}`,
    );

    const report = (await runOnMembers(settings, { kind: 'status' })) as StatusReport;

    expect(report.services.map(({ state }) => state)).toEqual(['rejected', 'rejected', 'rejected', 'silent']);
    expect(statusTable(report).split('\n').slice(-4)).toEqual([
      expect.stringMatching(/^catalog, order-1: rejected this secret/),
      expect.stringMatching(/^order-2: another process responds at this address/),
      'order-3: unreachable from this machine.',
      expect.stringMatching(/^It is not known whether orders are accepted/),
    ]);
  });

  it('do not include a leader that has the right secret, which the status command reports as healthy', async () => {
    const settings = await settingsFor(await member('order-1', { secret }));

    const report = (await runOnMembers(settings, { kind: 'status' })) as StatusReport;

    expect([report.leader, report.ordersRefused, report.ordersUnknown]).toEqual(['order-1', undefined, undefined]);
  });

  it.each<LabCommand>([
    { kind: 'verify', restWaitMs: 600_000, acknowledged: [] },
    { kind: 'export', file: 'unwritten', down: false },
    { kind: 'export-toys' },
  ])('make the CLI command $kind fail immediately', async (command) => {
    const settings = await settingsFor(await member('order-1', { secret: otherSecret }));

    await expect(runOnMembers(settings, command)).rejects.toMatchObject({
      code: 'rejected',
      exitCode: 1,
      message: expect.stringContaining('rejected this secret'),
    });
  });
});

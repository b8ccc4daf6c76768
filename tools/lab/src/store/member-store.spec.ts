import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@quorumkit/leader/testing';
import type { StatusReport } from '../observation/status-report.js';
import type { VerifyReport } from '../verification/verify-report.js';
import { readEnvironmentFile, runOnMembers } from './member-store.js';

const secret = 'a'.repeat(32);

describe('a store that the lab has not started', () => {
  let folder: string;
  beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'lab-members-'))));
  afterEach(() => rmSync(folder, { recursive: true }));

  const verify = { kind: 'verify', restWaitMs: 0, acknowledged: [] } as const;

  it('is asked at every address that its settings name, with the secret of a file too', async () => {
    const url = `http://127.0.0.1:${await freePort()}`;
    const file = join(folder, 'secret');
    writeFileSync(file, secret, { mode: 0o600 });
    const settings = { CLUSTER_SECRET_FILE: file, MEMBERS: `order-7=${url};1`, CATALOG_URL: url };

    const report = (await runOnMembers(settings, verify)) as VerifyReport;
    const status = (await runOnMembers(settings, { kind: 'status' })) as StatusReport;

    expect(report.violations.map(({ detail }) => detail)).toEqual(
      expect.arrayContaining([
        expect.stringContaining('order-7 does not answer'),
        expect.stringContaining('the catalog does not answer'),
      ]),
    );
    expect(status).toMatchObject({
      leader: null,
      ordersRefused: 'no order replica leads, and 0 of 1 answer',
      services: [
        { name: 'catalog', state: 'silent' },
        { name: 'order-7', state: 'silent' },
      ],
    });
  });

  it('is not asked without the secret, and no secret is made', async () => {
    const file = join(folder, 'secret');

    await expect(runOnMembers({}, verify)).rejects.toThrow(/Neither CLUSTER_SECRET nor .*Nothing was asked/);
    await expect(runOnMembers({ CLUSTER_SECRET_FILE: file }, verify)).rejects.toThrow(/which is not there/);
    expect(existsSync(file)).toBe(false);
    expect(() => readEnvironmentFile('/no/such/store.env')).toThrow(/settings in \/no\/such\/store.env cannot be read/);
  });

  it('cannot be stopped or hurt from here', async () => {
    const kill = { kind: 'kill', name: 'order-1', signal: 'SIGKILL' } as const;

    await expect(runOnMembers({ CLUSTER_SECRET: secret }, kill)).rejects.toMatchObject({ code: 'not-available' });
  });
});

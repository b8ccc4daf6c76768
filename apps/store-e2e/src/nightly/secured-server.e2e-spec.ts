import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, describe, expect, it } from '@jest/globals';
import { EtcdAdministrator, hasEtcd, startEtcd, TestAuthority } from '@toystore/harness';
import { labMain } from '../lab-up.js';
import { startStoreUnderTest } from '../store-under-test.js';

const password = 'n0t/for:everybody';

/** Returns the concatenated contents of all files in the folder. */
function writtenIn(folder: string): string {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1')).join('\n');
}

const ending: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ending.splice(0).reverse()) await end();
});

(hasEtcd ? describe : describe.skip)('the toy store on an etcd that requires a password and certificates', () => {
  it('takes orders, and reveals its password in no status, command line or file', async () => {
    const server = await startEtcd();
    ending.push(() => server.dispose());
    const administrator = new EtcdAdministrator(server);
    await administrator.enable();
    await administrator.changePassword('app', password);
    const authority = new TestAuthority(server.folder);
    const { certFile, keyFile } = authority.sign('nameless', '/O=shop');
    const url = await administrator.secure(authority, { wantsCertificates: true });
    const passwordFile = join(server.folder, 'password');
    writeFileSync(passwordFile, `${password}\n`);

    const { store, shop, dataDir, stop } = await startStoreUnderTest({
      env: {
        ENGINE: url.replace('etcds://', 'etcds://app@'),
        ENGINE_PASSWORD_FILE: passwordFile,
        ENGINE_CA_FILE: authority.caFile,
        ENGINE_CERT_FILE: certFile,
        ENGINE_KEY_FILE: keyFile,
      },
    });
    ending.push(stop);

    const order = { name: 'tux', quantity: 1, key: 'first', deadlineMs: 60_000 };
    expect(await shop.placeOrder(order)).toMatchObject({ kind: 'placed', orderNumber: 0 });
    expect(await store.verify()).toMatchObject({ ok: true, orders: 1 });
    const status = await promisify(execFile)(process.execPath, [labMain, 'status', '--data-dir', dataDir, '--json']);
    const processes = store.services.map(({ pid }) => readFileSync(`/proc/${pid}/cmdline`, 'utf8'));
    const shown = [status.stdout, ...processes, writtenIn(dataDir)].join('\n');
    expect(shown).toContain('order-1');
    expect(shown).not.toContain(password);
  }, 300_000);
});

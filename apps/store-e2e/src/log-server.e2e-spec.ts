import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres } from '@toystore/harness';
import { startStore } from '@toystore/lab';
import { labMain } from './lab-up.js';
import { startStoreUnderTest, until } from './store-under-test.js';

interface Ready {
  readonly checks: Readonly<Record<string, string>>;
}

(hasPostgres ? describe : describe.skip)('a store whose PostgreSQL server is down', () => {
  it('reports the outage, takes orders once the server is back, and fails to start under a wrong STORE_NAME', async () => {
    const server = await startPostgres();
    const { store, shop, dataDir, stop } = await startStoreUnderTest({
      env: { ENGINE: server.url, STORE_NAME: 'toystore' },
    });
    try {
      const members = (await store.status()).services.filter(({ kind }) => kind !== 'frontend');
      const readiness = (): Promise<string[]> =>
        Promise.all(
          members.map(async ({ url }) => {
            const { checks } = (await (await fetch(`${url}/health/ready`)).json()) as Ready;
            return checks['orders'] ?? checks['log'] ?? '';
          }),
        );
      const isNamed = (text: string | null): boolean => text?.startsWith('PostgreSQL at 127.0.0.1') === true;

      await server.crash();
      await until('every member reports that PostgreSQL is unavailable', async () =>
        (await readiness()).every(isNamed),
      );
      const { services } = await store.status();
      expect(services.filter(({ obstacle }) => isNamed(obstacle)).map(({ name }) => name)).toEqual(
        members.map(({ name }) => name),
      );

      await server.restart();
      await until('every member is ready', async () => (await readiness()).every((check) => check === 'ready'));
      expect(await shop.placeOrder({ name: 'tux', quantity: 1, key: 'after', deadlineMs: 60_000 })).toMatchObject({
        kind: 'placed',
      });
      for (const { name } of members) {
        const log = await readFile(join(dataDir, name, 'service.log'), 'utf8');
        expect(log.split('is unavailable to this group').length - 1).toBeLessThan(4);
      }

      await store.stop();
      await expect(startStore({ dataDir, env: { ENGINE: server.url, STORE_NAME: 'other' } })).rejects.toThrow(
        /has no store named other/,
      );
      // Without a `store-name` file in the data directory, the services use their default store name.
      const again = await startStore({ dataDir, env: { ENGINE: server.url } });
      const file = join(dataDir, 'shop.toystore');
      const verified = again.export(file).then(() => again.verify());
      expect(await verified.finally(() => again.stop())).toMatchObject({ ok: true, orders: 1 });

      // The import runs on one machine, so the members on the others keep their folders.
      const settings = join(dataDir, 'store.env');
      await writeFile(settings, `ENGINE=${server.url}\nSTORE_NAME=other\nRESTOCK=off\n`);
      await promisify(execFile)(process.execPath, [
        labMain,
        'import',
        file,
        '--env',
        settings,
        '--data-dir',
        join(dataDir, 'other-machine'),
      ]);
      const restored = await startStore({ dataDir, env: { ENGINE: server.url, STORE_NAME: 'other' } });
      expect(await restored.verify().finally(() => restored.stop())).toMatchObject({ ok: true, orders: 1 });
    } finally {
      await stop();
      await server.dispose();
    }
  }, 180_000);
});

import { beforeEach, describe, expect, it } from '@jest/globals';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { markRetired } from '../moving/retirement.js';
import { storeNameOf } from '../store/store-name.js';
import { unloadNxSettings } from './nx-environment.js';
import { servedStore } from './served-store.js';

let checkout: string;
beforeEach(() => void (checkout = temporaryFolder()));

describe("servedStore, which configures the store's processes for nx serve", () => {
  it.each([
    [{}, ['8082', '8091', '8092', '8093', '8080']],
    [{ PORT: '9000' }, ['9002', '9011', '9012', '9013', '9000']],
  ])(
    'gives each process a port at a fixed offset from PORT, which defaults to 8080 (environment: %j)',
    (env, ports) => {
      expect(servedStore(checkout, env).map((spec) => spec.env['PORT'])).toEqual(ports);
    },
  );

  it.each(['http', '0', '65535'])('rejects the invalid port PORT=%s', (PORT) => {
    expect(() => servedStore(checkout, { PORT })).toThrow(/^PORT must be a whole number/);
  });

  it('includes every catalog replica that has a folder in the existing data directory', () => {
    for (const name of ['catalog', 'catalog-2', 'catalog-3'])
      mkdirSync(join(checkout, 'data/var', name), { recursive: true });

    expect(servedStore(checkout, {}).filter(({ kind }) => kind === 'catalog')).toHaveLength(3);
  });

  it('rejects a retired folder, and names the file to move away', () => {
    mkdirSync(join(checkout, 'data/var'), { recursive: true });
    markRetired(join(checkout, 'data/var'), { by: 'export --down', orders: 4 }, () => undefined);

    expect(() => servedStore(checkout, {})).toThrow(/was retired\. It had 4 orders.*move .*store-retired away/);
  });

  it('uses the same STORE_NAME as npm start for a store on etcd, and throws rather than create an empty store if ENGINE is later unset', () => {
    const names = servedStore(checkout, { ENGINE: 'etcd://127.0.0.1:1' }).map(({ env }) => env['STORE_NAME']);

    expect(new Set(names)).toEqual(new Set([storeNameOf(join(checkout, 'data/var'))]));
    expect(() => servedStore(checkout, {})).toThrow('would create an empty store');
  });
});

describe('unloadNxSettings', () => {
  it('removes the variables that Nx loaded from .env.local, and keeps those set in the shell', () => {
    writeFileSync(join(checkout, '.env.local'), 'PORT=9000\nRESTOCK=off\nCLUSTER_SECRET=a$PORT-$USER-$unset');
    const env = { USER: 'ada', PORT: '9500', RESTOCK: 'off', CLUSTER_SECRET: 'a9500-ada-' };

    unloadNxSettings(checkout, env);

    expect(env).toEqual({ USER: 'ada', PORT: '9500' });
  });
});

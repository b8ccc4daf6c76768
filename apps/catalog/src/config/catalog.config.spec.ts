import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { readCatalogConfig } from './catalog.config.js';

describe('readCatalogConfig', () => {
  it('returns a default for every setting when no environment variable is set', () => {
    expect(readCatalogConfig({})).toMatchObject({
      nodeId: 'catalog',
      port: 8082,
      toysCsvPath: join('data/toys.csv'),
      restockIntervalMs: 10_000,
      leaseMs: 2_000,
      invalidationMode: 'strict',
      clusterSecretPath: join('data/var/cluster-secret'),
      catalogCsvPath: join('data/var/catalog/catalog.csv'),
    });
  });

  it('resolves default paths against the store’s home folder, and leaves explicit paths unchanged', () => {
    expect(readCatalogConfig({ DATA_DIR: 'here' }, '/home')).toMatchObject({
      toysCsvPath: join('/home/data/toys.csv'),
      clusterSecretPath: 'cluster-secret',
    });
    expect(readCatalogConfig({ TOYS_CSV: 'my.csv' }, '/home')).toMatchObject({
      toysCsvPath: 'my.csv',
      clusterSecretPath: join('/home/data/var/cluster-secret'),
      catalogCsvPath: join('/home/data/var/catalog/catalog.csv'),
    });
  });

  it.each([
    [undefined, false],
    ['1', true],
  ])('enables fault injection only on request: FAULT_INJECTION=%s gives %s', (value, faultInjection) => {
    expect(readCatalogConfig(value === undefined ? {} : { FAULT_INJECTION: value })).toMatchObject({ faultInjection });
  });

  describe('when MEMBERS lists several catalog replicas', () => {
    const membersOf = (...numbers: readonly number[]): string =>
      numbers.map((number) => `c${number}=http://10.0.0.${number}:90${number}0;1`).join(',');

    it('derives the port and the data folder from the MEMBERS entry of its NODE_ID', () => {
      expect(readCatalogConfig({ NODE_ID: 'c2', MEMBERS: membersOf(1, 2, 3) })).toMatchObject({
        port: 9020,
        dataDir: join('data/var/c2'),
        hasStandbys: true,
      });
    });

    it('defaults to a cache lease of 1 s, because sales wait for leases to expire after a leader change', () => {
      const several = { NODE_ID: 'c2', MEMBERS: membersOf(1, 2, 3) };

      expect(readCatalogConfig(several).leaseMs).toBe(1_000);
      expect(readCatalogConfig({ ...several, LEASE_MS: '2s' }).leaseMs).toBe(2_000);
    });

    it('rejects a group of two, which tolerates no failure, unless a database server stores the log', () => {
      const two = { NODE_ID: 'c1', MEMBERS: membersOf(1, 2) };

      expect(() => readCatalogConfig(two)).toThrow(/MEMBERS=c1, c2.*an odd number.*a majority of 2 is 2/);
      expect(readCatalogConfig({ ...two, ENGINE: 'etcd://127.0.0.1:2379' }).hasStandbys).toBe(true);
    });

    it('rejects a NODE_ID that is not in MEMBERS', () => {
      expect(() => readCatalogConfig({ MEMBERS: membersOf(1, 2, 3) })).toThrow(/NODE_ID=catalog.*c1, c2, c3/);
    });
  });

  it('lists all invalid environment variables in one error', () => {
    const read = () =>
      readCatalogConfig({
        PORT: 'x',
        RESTOCK_INTERVAL_MS: '-1',
        LEASE_MS: '1',
        CLUSTER_SECRET: 'short',
        INVALIDATION_MODE: 'await',
      });

    expect(read).toThrow(
      /PORT=x[^]*CLUSTER_SECRET=\(hidden\)[^]*RESTOCK_INTERVAL_MS=-1[^]*LEASE_MS=1[^]*INVALIDATION_MODE=await.*one of strict, background/,
    );
  });
});

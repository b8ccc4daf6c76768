import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { portBlock, portOwners } from './port-block.js';
import { storeTopology } from './store-topology.js';

const topology = storeTopology({
  basePort: 9000,
  dataDir: '/var/store',
  repoRoot: '/repo',
  env: { LOG_LEVEL: 'warn' },
});
const named = (name: string) => topology.find((spec) => spec.name === name);

describe('storeTopology', () => {
  it('lists the catalog, three order replicas and the frontend at fixed offsets from the base port', () => {
    expect(topology.map(({ name, url }) => [name, url])).toEqual([
      ['catalog', 'http://127.0.0.1:9002'],
      ['order-1', 'http://127.0.0.1:9011'],
      ['order-2', 'http://127.0.0.1:9012'],
      ['order-3', 'http://127.0.0.1:9013'],
      ['frontend', 'http://127.0.0.1:9000'],
    ]);
  });

  it.each([
    ['', 'bundle'],
    ['--import ./tracing.mjs', 'dist'],
  ])(
    'chooses the bundled or the unbundled build of a service according to NODE_OPTIONS: %p selects the folder %s',
    (NODE_OPTIONS, folder) => {
      const repoRoot = temporaryFolder();
      mkdirSync(join(repoRoot, 'apps/catalog/bundle'), { recursive: true });
      writeFileSync(join(repoRoot, 'apps/catalog/bundle/main.js'), '');

      const [catalog] = storeTopology({ basePort: 9000, dataDir: '/var/store', repoRoot, env: { NODE_OPTIONS } });

      expect(catalog?.entry).toBe(join(repoRoot, 'apps/catalog', folder, 'main.js'));
    },
  );

  it('gives every replica and the frontend the same member list, in which the last replica has the highest priority', () => {
    const members = 'order-1=http://127.0.0.1:9011;1,order-2=http://127.0.0.1:9012;2,order-3=http://127.0.0.1:9013;3';

    expect(topology.filter(({ kind }) => kind !== 'catalog').map(({ env }) => env['MEMBERS'])).toEqual([
      members,
      members,
      members,
      members,
    ]);
  });

  it('gives each process its folder, its id and the shared secret', () => {
    expect(named('order-2')?.env).toMatchObject({
      NODE_ID: 'order-2',
      PORT: '9012',
      DATA_DIR: join('/var/store/order-2'),
      CLUSTER_SECRET_FILE: join('/var/store/cluster-secret'),
      CATALOG_URL: 'http://127.0.0.1:9002',
    });
    expect(named('frontend')?.env).toMatchObject({ NODE_ID: 'frontend-1', PORT: '9000', INTERNAL_PORT: '9001' });
    expect(named('catalog')?.env).toMatchObject({ TOYS_CSV: join('/repo/data/toys.csv') });
  });

  it('gives each additional catalog a port and a folder, and configures all processes with every catalog', () => {
    const several = storeTopology({ basePort: 9000, catalogs: 3, dataDir: '/var/store', repoRoot: '/repo' });
    const members =
      'catalog=http://127.0.0.1:9002;1,catalog-2=http://127.0.0.1:9014;1,catalog-3=http://127.0.0.1:9015;1';

    expect(
      several
        .filter(({ kind }) => kind === 'catalog')
        .map(({ name, url, dataDir, env }) => [name, url, dataDir, env['MEMBERS']]),
    ).toEqual([
      ['catalog', 'http://127.0.0.1:9002', join('/var/store/catalog'), members],
      ['catalog-2', 'http://127.0.0.1:9014', join('/var/store/catalog-2'), members],
      ['catalog-3', 'http://127.0.0.1:9015', join('/var/store/catalog-3'), members],
    ]);
    const callers = several.filter(({ kind }) => kind !== 'catalog');
    expect(callers.map(({ env }) => env['CATALOG_MEMBERS'])).toEqual(callers.map(() => members));
  });

  it('gives each additional frontend its own ports, folder and id', () => {
    const frontends = storeTopology({ basePort: 9000, frontends: 3, dataDir: '/var/store', repoRoot: '/repo' }).filter(
      ({ kind }) => kind === 'frontend',
    );

    expect(
      frontends.map(({ name, url, dataDir, env }) => [
        name,
        url,
        dataDir,
        env['NODE_ID'],
        env['INTERNAL_PORT'],
        env['CALLBACK_URL'],
      ]),
    ).toEqual([
      ['frontend', 'http://127.0.0.1:9000', join('/var/store/frontend'), 'frontend-1', '9001', 'http://127.0.0.1:9001'],
      [
        'frontend-2',
        'http://127.0.0.1:9003',
        join('/var/store/frontend-2'),
        'frontend-2',
        '9004',
        'http://127.0.0.1:9004',
      ],
      [
        'frontend-3',
        'http://127.0.0.1:9005',
        join('/var/store/frontend-3'),
        'frontend-3',
        '9006',
        'http://127.0.0.1:9006',
      ],
    ]);
  });

  it('binds public listeners to HOST and internal listeners to INTERNAL_HOST', () => {
    const specs = storeTopology({
      basePort: 9000,
      dataDir: '/var/store',
      repoRoot: '/repo',
      env: { HOST: '0.0.0.0', INTERNAL_HOST: '::1' },
    });

    expect(specs.map(({ name, url, env }) => [name, url, env['HOST']])).toEqual([
      ['catalog', 'http://[::1]:9002', '::1'],
      ['order-1', 'http://[::1]:9011', '::1'],
      ['order-2', 'http://[::1]:9012', '::1'],
      ['order-3', 'http://[::1]:9013', '::1'],
      ['frontend', 'http://127.0.0.1:9000', '0.0.0.0'],
    ]);
    expect(specs.at(-1)).toMatchObject({
      internalUrl: 'http://[::1]:9001',
      env: { INTERNAL_HOST: '::1', CALLBACK_URL: 'http://[::1]:9001', CATALOG_URL: 'http://[::1]:9002' },
    });
  });

  it('adds the given environment to every process', () => {
    expect(topology.every(({ env }) => env['LOG_LEVEL'] === 'warn')).toBe(true);
  });
});

describe('portBlock, which derives all ports of a store from its base port', () => {
  it.each([0, -1, 1.5, 65_523, Number.NaN])(
    'rejects a base port that is not a whole number from 1 to 65522: %p',
    (basePort) => {
      expect(() => portBlock(basePort)).toThrow(/--port must be a whole number from 1 to 65522/);
    },
  );

  it.each([0, 6, 1.5])('rejects a number of frontends that is not a whole number from 1 to 5: %p', (frontends) => {
    expect(() => portBlock(9000, { frontends })).toThrow(/--frontends must be a whole number from 1 to 5/);
  });

  it('assigns distinct ports with the maximum of five frontends', () => {
    const owned = portOwners(portBlock(9000, { frontends: 5 })).map(({ port }) => port);

    expect(new Set(owned).size).toBe(14);
  });

  it('accepts the highest base port for which all ports stay within 65535', () => {
    expect(portBlock(65_522).orders[2]).toBe(65_535);
  });
});

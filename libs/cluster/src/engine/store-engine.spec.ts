import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { etcdArgumentsOf } from './etcd-arguments.js';
import { postgresUrlOf } from './postgres-url.js';
import { storeEngine } from './store-engine.js';

let folder: string;
let enginePasswordFile: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'engine-'));
  enginePasswordFile = join(folder, 'password');
  writeFileSync(enginePasswordFile, 'p/w & more\n');
});
afterAll(() => rmSync(folder, { recursive: true }));

describe('etcdArgumentsOf', () => {
  it.each([
    ['etcd://db', {}, undefined],
    ['etcd://ada:p%2Fw@db', {}, { username: 'ada', password: 'p/w' }],
    ['etcd://ada:100%@db', {}, { username: 'ada', password: '100%' }],
    ['etcd://ada:old@db', { enginePassword: 'new' }, { username: 'ada', password: 'new' }],
    ['etcd://db', { engineUser: 'ada', enginePassword: 'p/w' }, { username: 'ada', password: 'p/w' }],
  ])(
    'takes the credentials from the settings if they are set, and otherwise from the URL (URL %s, settings %j, result %j)',
    (address, access, credentials) => {
      expect(etcdArgumentsOf(address, access)).toEqual(['etcd://db', { tls: {}, ...(credentials && { credentials }) }]);
    },
  );

  it('passes on the paths of the certificates and the password file, not their contents, so that the password can be rotated', () => {
    const files = { engineCaFile: 'ca.pem', engineCertFile: 'app.pem', engineKeyFile: 'app.key' };

    expect(etcdArgumentsOf('etcds://app@db1,db2:1', { enginePasswordFile, ...files })).toEqual([
      'etcds://db1,db2:1',
      {
        credentials: { username: 'app', passwordFile: enginePasswordFile },
        tls: { caFile: 'ca.pem', certFile: 'app.pem', keyFile: 'app.key' },
      },
    ]);
  });

  it('throws when a password is set without a user', () => {
    expect(() => etcdArgumentsOf('etcd://db', { enginePassword: 'x' })).toThrow(/ENGINE_USER/);
  });

  it('throws when certificates are set for a URL without TLS', () => {
    expect(() => etcdArgumentsOf('etcd://db', { engineCaFile: 'ca.pem' })).toThrow(/Use etcds:\/\//);
  });
});

describe('postgresUrlOf', () => {
  it('returns the URL unchanged when no user, password or certificate is set separately', () => {
    expect(postgresUrlOf('postgres://ada:x@db/shop', {})).toBe('postgres://ada:x@db/shop');
  });

  it.each(['utf8', 'utf16le'] as const)('reads a password file in %s with a byte-order mark', (encoding) => {
    const file = `${enginePasswordFile}.${encoding}`;
    writeFileSync(file, '\uFEFFsesame\r\n', encoding);

    expect(postgresUrlOf('postgres://db/shop', { enginePasswordFile: file })).toBe(
      'postgres://db/shop?password=sesame',
    );
  });

  it('appends the user, password and CA file to the URL as encoded query parameters', () => {
    const access = { engineUser: 'ada', enginePasswordFile, engineCaFile: '/etc/ca.pem' };

    expect(postgresUrlOf('postgres://db1,db2/shop?connect_timeout=3', access)).toBe(
      'postgres://db1,db2/shop?connect_timeout=3&user=ada&password=p%2Fw%20%26%20more&sslrootcert=%2Fetc%2Fca.pem&sslmode=verify-full',
    );
    expect(postgresUrlOf('postgres://db/shop?sslmode=verify-ca', { engineCaFile: 'ca.pem' })).not.toContain(
      'verify-full',
    );
  });
});

describe('storeEngine with an ENGINE URL that is neither PostgreSQL nor etcd', () => {
  it.each(['mysql://ada:secret@db/shop', 'db:5432', 'http://ada:secret@db:2379'])(
    'throws an error that does not reveal the password in the URL',
    async (engine) => {
      const rejection = storeEngine({ engine, storeName: 'shop' });

      await expect(rejection).rejects.toThrow(/must begin with postgres:\/\/, etcd:\/\//);
      await expect(rejection).rejects.not.toThrow(/secret/);
    },
  );
});

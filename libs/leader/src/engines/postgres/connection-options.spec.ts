import { describe, expect, it } from '@jest/globals';
import { Client, Pool, type PoolConfig } from 'pg';
import { parseConnectionOptions, type PostgresConnectionOptions } from './connection-options.js';
import { postgres } from './index.js';
import { tlsCandidates } from './postgres-tls.js';

describe('connection options in the format of the pg driver', () => {
  it('are accepted in place of a URL, without a connection being made', () => {
    const signer = { getAuthToken: (): Promise<string> => Promise.resolve('token') };

    const engine = postgres({
      host: 'db.internal',
      user: 'app',
      database: 'shop',
      ssl: true,
      password: () => signer.getAuthToken(),
    });

    expect(engine.server).toBe('PostgreSQL at db.internal/shop');
  });

  it('take precedence over environment variables, and need no percent-encoding', () => {
    const config: PoolConfig = { host: 'db', port: 5433, user: 'ada', password: 'p%2F@', database: 'shop', max: 20 };

    const address = parseConnectionOptions(config, { PGHOST: 'other', PGPORT: '1', PGPASSWORD: 'other' });

    expect(address).toMatchObject({ user: 'ada', password: 'p%2F@', database: 'shop', name: 'db:5433/shop' });
  });

  it('fill in what connectionString omits, and a password function overrides the password in the string', () => {
    const password = (): string => 'token';
    const connectionString = 'postgres://ada:old@db1,db2/shop';

    const address = parseConnectionOptions({ connectionString, host: 'x', user: 'x', port: 5433, password }, {});

    expect(address).toMatchObject({ user: 'ada', password, name: 'db1:5433,db2:5433/shop' });
  });

  it.each<[PostgresConnectionOptions, unknown]>([
    [{ ssl: false }, false],
    [{ stream: () => undefined }, false],
    [{ ssl: true }, { rejectUnauthorized: true }],
    [{ connectionString: 'postgres://db?sslmode=require', ssl: { ca: 'pem' } }, { ca: 'pem' }],
    [{ connectionString: 'postgres://db?sslmode=verify-full', ssl: false }, { rejectUnauthorized: true }],
  ])(
    'ignore PGSSLMODE=prefer and select a single TLS mode, with no fallback, when ssl or stream is set: %j',
    (options, candidate) => {
      expect(tlsCandidates(parseConnectionOptions(options, { PGSSLMODE: 'prefer' }).tls, 'db')).toEqual([candidate]);
    },
  );

  it.each<[string, string]>([
    ['ssl=true', 'verify-full'],
    ['ssl=1', 'verify-full'],
    ['ssl=no-verify', 'no-verify'],
    ['ssl=false', 'disable'],
    ['sslmode=require', 'require'],
    ['ssl=true&sslmode=disable', 'disable'],
  ])('take the TLS mode from a URL with %s, whatever ssl and PGSSLMODE are', (query, mode) => {
    const connectionString = `postgres://db?${query}`;

    for (const PGSSLMODE of [undefined, '', 'disable', 'allow', 'prefer', 'verify-full'])
      for (const ssl of [undefined, false, true])
        expect(parseConnectionOptions({ connectionString, ssl }, { PGSSLMODE }).tls.mode).toBe(mode);
  });

  it.each<[string, PostgresConnectionOptions, Record<string, string>, Record<string, string>]>([
    ['', {}, { PGSSLMODE: 'disable', PGSSLROOTCERT: 'ca' }, { mode: 'disable' }],
    ['', {}, { PGSSLMODE: 'require' }, { mode: 'require' }],
    ['', {}, { PGSSLMODE: '' }, { mode: 'prefer' }],
    ['', { ssl: true }, { PGSSLMODE: 'disable' }, { mode: 'verify-full' }],
    ['sslrootcert=ca', {}, { PGSSLMODE: 'disable' }, { mode: 'verify-full' }],
    ['sslrootcert=ca', { ssl: false }, {}, { mode: 'verify-full' }],
    ['sslrootcert=ca', {}, { PGSSLMODE: 'verify-ca' }, { mode: 'verify-ca' }],
    ['ssl=true', {}, { PGSSLMODE: 'no-verify' }, { mode: 'no-verify' }],
    ['ssl=true', {}, { PGSSLMODE: 'require' }, { mode: 'require' }],
    ['ssl=verify-full', {}, { PGSSLMODE: 'require' }, { mode: 'verify-full' }],
    ['ssl=false', {}, { PGSSLMODE: 'require' }, { mode: 'disable' }],
    ['sslcert=own', {}, { PGSSLMODE: 'allow' }, { mode: 'prefer' }],
    ['channel_binding=require', {}, { PGCHANNELBINDING: 'disable' }, { channelBinding: 'require' }],
    ['', { enableChannelBinding: true }, { PGCHANNELBINDING: 'require' }, { channelBinding: 'require' }],
  ])(
    'complete the TLS settings of "?%s" from %j and %j without contradicting it',
    (query, options, environment, tls) => {
      const connectionString = `postgres://db?${query}`;

      expect(parseConnectionOptions({ connectionString, ...options }, environment).tls).toMatchObject(tls);
    },
  );

  it('keep the TLS private key ssl.key even after a pg Client has made that property non-enumerable', () => {
    const config = { ssl: { key: 'pem' } };
    new Client(config);

    expect(tlsCandidates(parseConnectionOptions(config, {}).tls, 'db')).toEqual([{ key: 'pem' }]);
  });

  it.each<[object, RegExp]>([
    [{ connectionString: undefined }, /Is the environment variable set/],
    [{ url: 'postgres://db', username: 'ada' }, /use connectionString.*use user/],
    [{ host: 'db', schema: 'jobs' }, /second argument/],
    [{ host: 'db', port: 'db' }, /port must be a number/],
    [new Pool(), /not the instance/],
  ])(
    'are rejected if a missing, misnamed or invalid option could select the wrong server or log (case %#)',
    (options, message) => {
      expect(() => parseConnectionOptions(options, {})).toThrow(message);
    },
  );
});

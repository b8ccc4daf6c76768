import { describe, expect, it } from '@jest/globals';
import { parsePostgresAddress } from './postgres-address.js';
import { tlsCandidates } from './postgres-tls.js';

const hostsOf = (url: string): readonly string[] =>
  parsePostgresAddress(url).hosts.map(({ host, port }) => `${host} ${port}`);

describe('a PostgreSQL address', () => {
  it.each([
    ['postgres://db/shop', ['db 5432']],
    ['postgresql://ada:secret@db1,db2:5433/shop', ['db1 5432', 'db2 5433']],
    ['postgres://[::1]:5433,[2001:db8::7]/shop', ['::1 5433', '2001:db8::7 5432']],
    ['postgres://%2Fvar%2Frun%2Fpostgresql:5433/shop', ['/var/run/postgresql 5433']],
    ['postgres:///shop?host=/var/run/postgresql&port=5433', ['/var/run/postgresql 5433']],
    ['postgres:///shop?host=db1,db2&port=5433,5434', ['db1 5433', 'db2 5434']],
    ['postgres://localhost/shop?host=/cloudsql/one:two:three', ['/cloudsql/one:two:three 5432']],
    ['postgres:///shop', ['localhost 5432']],
  ])('is parsed into hosts according to the libpq syntax: %s', (url, hosts) => {
    expect(hostsOf(url)).toEqual(hosts);
  });

  it('can specify the user and password either before the host or in the query, and PostgreSQL session settings in the query', () => {
    const { user, password, database, session } = parsePostgresAddress(
      'postgres://ada:p%2Fw%3F%23%40%25@db/toy%20shop?application_name=jobs&options=-c+geqo=off',
    );
    const named = parsePostgresAddress('postgres://db?user=ada&password=p%26w&dbname=shop');

    expect({ user, password, database }).toEqual({ user: 'ada', password: 'p/w?#@%', database: 'toy shop' });
    expect(session).toEqual({ application_name: 'jobs', options: '-c geqo=off' });
    expect(named).toMatchObject({ user: 'ada', password: 'p&w', database: 'shop', name: 'db/shop' });
  });

  it.each(['/', '?', '#'])(
    'with an unencoded %s in its password is rejected without revealing the password',
    (sign) => {
      for (const password of [`se${sign}cret`, `17${sign}34`, `${sign}cret`, `se@cr${sign}et`, `q1=q2${sign}q3=q4`]) {
        let message = '';
        try {
          parsePostgresAddress(`postgres://ada:${password}@db/shop`);
        } catch (error) {
          message = (error as Error).message;
        }

        expect(message).toMatch(/in a user or password, write \/ as %2F/);
        for (const piece of password.split(/[/?#@=]/).filter((each) => each !== ''))
          expect(message).not.toMatch(new RegExp(`\\b${piece}\\b`));
      }
    },
  );

  it.each(['@', '%'])('with an unencoded %s in its password is unambiguous and accepted', (sign) => {
    const { password, name } = parsePostgresAddress(`postgres://ada:se${sign}xyz${sign}@db/shop`);

    expect({ password, name }).toEqual({ password: `se${sign}xyz${sign}`, name: 'db/shop' });
  });

  it.each([
    'postgres://db:http/shop',
    'postgres://db:0/shop',
    'postgres://::1/shop',
    'postgres://db?sslmode=maybe',
    'postgres://db?acceptLoss=yes',
  ])('is rejected at parse time if it is invalid: %s', (url) => {
    expect(() => parsePostgresAddress(url)).toThrow(TypeError);
  });
});

describe('TLS for a PostgreSQL address', () => {
  const verified = { rejectUnauthorized: true };
  const unverified = { rejectUnauthorized: false };
  const anyName = { ...verified, checkServerIdentity: expect.any(Function) };

  it.each([
    ['', [unverified, false]],
    ['sslmode=disable', [false]],
    ['sslmode=allow', [false, unverified]],
    ['sslmode=prefer', [unverified, false]],
    ['sslmode=require', [verified]],
    ['sslmode=require&uselibpqcompat=false', [verified]],
    ['sslmode=require&uselibpqcompat=true', [unverified]],
    ['sslmode=require&uselibpqcompat=true&sslrootcert=ROOT', [anyName]],
    ['sslmode=verify-full&uselibpqcompat=true', [verified]],
    ['sslmode=require&sslrootcert=ROOT', [anyName]],
    ['sslmode=verify-ca&sslrootcert=ROOT', [anyName]],
    ['sslmode=verify-full&sslrootcert=ROOT', [verified]],
    ['sslrootcert=ROOT', [verified]],
    // Anyone can get a certificate from a public authority, so the host name must be verified too.
    ['sslmode=require&sslrootcert=system', [verified]],
    ['sslmode=verify-ca', [verified]],
    ['ssl=true', [verified]],
    ['ssl=require', [verified]],
    ['ssl=prefer', [unverified, false]],
    ['ssl=prefer&sslrootcert=ROOT', [verified]],
    ['ssl=allow', [false, unverified]],
    ['ssl=disable', [false]],
    ['sslmode=false', [false]],
    ['sslmode=true', [verified]],
    ['sslmode=Require', [verified]],
    ['sslmode=no-verify', [unverified]],
  ])('is configured for the query string "?%s"', (query, candidates) => {
    const { tls } = parsePostgresAddress(`postgres://db/shop?${query.replace('ROOT', process.execPath)}`);

    const found = tlsCandidates({ ...tls, rootCertificate: undefined }, 'db');

    expect(found).toEqual(candidates);
  });

  it.each([
    ['sslmode=require', { PGSSLMODE: 'no-verify' }, unverified],
    ['sslmode=require', { PGSSLMODE: 'disable' }, verified],
    ['sslmode=require', { PGSSLROOTCERT: 'ca' }, anyName],
    ['sslmode=require&sslrootcert=ca', { PGSSLMODE: 'no-verify' }, anyName],
    ['sslmode=verify-full', { PGSSLMODE: 'no-verify' }, verified],
    ['', { PGSSLMODE: 'require' }, verified],
    ['ssl=true', { PGSSLMODE: 'require' }, verified],
  ])('is configured for "?%s" and the variables %j', (query, environment, candidate) => {
    const { tls } = parsePostgresAddress(`postgres://db/shop?${query}`, environment);

    expect(tlsCandidates({ ...tls, rootCertificate: undefined }, 'db')).toEqual([candidate]);
  });

  it('is not used on a Unix socket', () => {
    const { tls } = parsePostgresAddress('postgres://%2Frun/shop?sslmode=require');

    expect(tlsCandidates(tls, '/run')).toEqual([false]);
  });
});

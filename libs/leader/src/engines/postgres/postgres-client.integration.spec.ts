import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { chmodSync, chownSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TlsOptions } from 'node:tls';
import { NestFactory } from '@nestjs/core';
import { Client } from 'pg';
import { hasPostgres, startPostgres, TestAuthority, type TestServer } from '@toystore/harness';
import type { PostgresConnectionOptions } from './connection-options.js';
import { postgres } from './index.js';
import { afterTest } from '../../../test/after-test.js';
import { Reminders } from '../../../test/http/server-application.js';
import { LeaderModule } from '../../nest/leader.module.js';
import { openingResult } from '../../../test/postgres/opening-result.js';

const times = { callMs: 30_000 };

(hasPostgres ? describe : describe.skip)(
  'the client of a PostgreSQL server that requires TLS [needs a POSIX shell]',
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'certificates-'));
    let authority: TestAuthority;
    let server: TestServer;
    beforeAll(async () => {
      authority = new TestAuthority(folder);
      const { certFile, keyFile } = authority.sign('db');
      server = await startPostgres({ access: ['hostnossl all app all reject', 'hostssl all app all scram-sha-256'] });
      // PostgreSQL accepts a key file only if no other user has access to it.
      chmodSync(folder, 0o755);
      chmodSync(keyFile, 0o600);
      const { uid, gid } = statSync(server.folder);
      chownSync(keyFile, uid, gid);
      await server.restart(['-c', 'ssl=on', '-c', `ssl_cert_file=${certFile}`, '-c', `ssl_key_file=${keyFile}`]);
      const admin = new Client({ connectionString: server.url });
      await admin.connect();
      await admin.query(`SET password_encryption = 'scram-sha-256';
      CREATE ROLE app LOGIN PASSWORD 's/c?r#t@%'; GRANT CREATE ON SCHEMA public TO app`);
      await admin.end();
    });
    afterAll(async () => {
      await server?.dispose();
      rmSync(folder, { recursive: true });
    });

    const opened = (query: string, password = encodeURIComponent('s/c?r#t@%')): Promise<string> => {
      const url = server.url.replace('test@', `app:${password}@`);
      const log = postgres(`${url}?${query.replace('ROOT', authority.caFile)}`, times).open('encrypted');
      return openingResult(log);
    };

    it.each([
      '',
      'sslmode=allow',
      'sslmode=require&sslrootcert=ROOT',
      'sslmode=require&uselibpqcompat=true',
      'sslmode=verify-full&sslrootcert=ROOT',
      'channel_binding=require',
    ])('connects if the URL\'s parameters permit TLS, and interprets them as psql does ("?%s")', async (query) => {
      expect(await opened(query)).toBe('opened');
    });

    it.each([
      ['sslmode=disable', /pg_hba.conf rejects/],
      ['sslmode=verify-full', /certificate/],
    ])(
      'fails to connect if the URL disables TLS or requires verification of an untrusted certificate ("?%s")',
      async (query, reason) => {
        expect(await opened(query)).toMatch(reason);
      },
    );

    describe('with sslmode=require and a certificate of an unknown authority', () => {
      const url = (): string => `${server.url}?sslmode=require`;
      const advice = /certificate.*sslrootcert.*PGSSLMODE=no-verify/;

      it.each([
        ['only runs jobs', [Reminders]],
        ['has no jobs', []],
      ])('fails the start of a group that %s, and names the remedies', async (_, providers) => {
        const fatal = Promise.withResolvers<never>();
        const groups = [{ name: 'main', engine: postgres(url()) }];
        const leader = LeaderModule.forRoot({ groups, metrics: false, onFatal: fatal.reject });
        const root = { module: class {}, imports: [leader], providers };

        // A group that only runs jobs continues a slow start in the background.
        const start = NestFactory.createApplicationContext(root, { logger: false, abortOnError: false }).then((app) => {
          afterTest(() => app.close());
          return fatal.promise;
        });

        await expect(start).rejects.toThrow(advice);
      });

      it('connects with the same URL after either remedy, or with an ssl object', async () => {
        const results = [
          await openingResult(
            postgres({ connectionString: url(), ssl: { rejectUnauthorized: false } }, times).open('a'),
          ),
        ];
        for (const variables of [{ PGSSLMODE: 'no-verify' }, { PGSSLROOTCERT: authority.caFile }]) {
          const environment = jest.replaceProperty(process, 'env', { ...process.env, ...variables });
          const engine = postgres(url(), times);
          environment.restore();
          results.push(await openingResult(engine.open('a')));
        }

        expect(results).toEqual(['opened', 'opened', 'opened']);
      });

      it('treats the server as unreachable if the URL or an ssl object asks for the verification', async () => {
        const engines = [
          postgres(`${server.url}?sslmode=verify-full`, times),
          postgres({ connectionString: url(), ssl: {} }, times),
        ];

        for (const engine of engines)
          expect(await openingResult(engine.open('a'))).toMatch(/^No PostgreSQL primary responds.*certificate/);
      });
    });

    it('explains how to percent-encode a password that the server rejected, without revealing the password', async () => {
      const message = await opened('', 'wrong');

      expect(message).toMatch(/password authentication failed.*write \/ as %2F/);
      expect(message).not.toMatch(/wrong/);
    });

    describe('with connection options in the format of the pg driver', () => {
      const password = 's/c?r#t@%';
      const openedWith = (options: PostgresConnectionOptions): Promise<string> => {
        const { hostname: host, port } = new URL(server.url);
        const log = postgres({ host, port, user: 'app', database: 'postgres', password, ...options }, times).open(
          'encrypted',
        );
        return openingResult(log);
      };

      it('accepts an ssl value of the type that TypeORM declares', async () => {
        const typeOrm: { readonly ssl?: boolean | TlsOptions } = { ssl: { ca: readFileSync(authority.caFile) } };

        expect(await openedWith({ ssl: typeOrm.ssl })).toBe('opened');
      });

      it('verifies the certificate according to the ssl option', async () => {
        expect(await openedWith({ ssl: { ca: readFileSync(authority.caFile) } })).toBe('opened');
        expect(await openedWith({ ssl: { rejectUnauthorized: false } })).toBe('opened');
        expect(await openedWith({ ssl: true })).toMatch(/certificate/);
        expect(await openedWith({ ssl: {} })).toMatch(/certificate/);
        expect(await openedWith({ ssl: false })).toMatch(/pg_hba.conf rejects/);
      });

      it('calls the password function again for each connection', async () => {
        const passwords = ['expired', password, password];
        const options = { password: () => Promise.resolve(passwords.shift() ?? '') };

        expect(await openedWith(options)).toMatch(/password authentication failed for user "app"\)/);
        expect(await openedWith(options)).toBe('opened');
        expect(passwords).toEqual([]);
      });

      it('reports a failure of the password function, and does not fall back to an unencrypted connection', async () => {
        const message = await openedWith({ password: () => Promise.reject(new Error('no token')) });

        expect(message).toMatch(/: the password function failed: no token\)/);
      });

      it('connects through the sockets that a custom connector provides', async () => {
        const sockets: Socket[] = [];
        const stream = (): Socket => sockets[sockets.push(new Socket()) - 1] as Socket;

        expect(await openedWith({ stream, ssl: { rejectUnauthorized: false } })).toBe('opened');
        expect(sockets).toHaveLength(2);
      });
    });
  },
);

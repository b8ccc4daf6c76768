import { readFileSync, renameSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { etcd, type EtcdOptions } from '@quorumkit/leader/etcd';
import {
  EtcdAdministrator,
  hasEtcd,
  startEtcd,
  TestAuthority,
  type TestCertificate,
  type TestServer,
} from '@toystore/harness';
import { EtcdProxy } from './etcd-proxy.js';

/** The timeout is long enough that only an unresponsive server triggers it, not a stall of the test machine. */
const callMs = 30_000;

/**
 * Returns the error message of `open`. The error must not be a permanent rejection, because a starting instance should
 * wait for the administrator to fix the problem.
 */
async function openErrorOf(url: string, options: EtcdOptions = {}): Promise<string> {
  const log = etcd(url, { callMs, ...options }).open('jobs');
  try {
    await log.open();
    return 'none';
  } catch (error) {
    expect(error).not.toHaveProperty('definite');
    return (error as Error).message;
  } finally {
    await log.close();
  }
}

(hasEtcd ? describe : describe.skip)('the etcd engine with a misconfigured server or client', () => {
  let server: TestServer;
  beforeAll(async () => {
    server = await startEtcd();
  });
  afterAll(() => server?.dispose());

  it('reports that the JSON gateway of etcd is disabled', async () => {
    await server.restart(['--enable-grpc-gateway=false']);

    // The message names both etcd members in one sentence, because they failed with the same error.
    expect(await openErrorOf(`${server.url},${server.url.replace('127.0.0.1', 'localhost')}`)).toMatch(
      /^etcd at 127\.0\.0\.1:\d+, localhost:\d+ responded with 404.*without --enable-grpc-gateway=false/,
    );
  });

  it('reaches etcd through a proxy only if the address has the right path prefix', async () => {
    await server.restart();
    const proxy = await EtcdProxy.before(server, '/etcd');

    expect(await openErrorOf(proxy.url)).toBe('none');
    expect(await openErrorOf(proxy.url.replace('/etcd', ''))).toMatch(/404.*all paths under \/v3\//);
    proxy.responses.set('', { status: 200, body: '<html>Please log in' });
    expect(await openErrorOf(proxy.url)).toMatch(/not an etcd response \(<html>Please log in\): is another service/);

    await proxy.dispose();
  });

  it('names the address in its error if nothing listens there', async () => {
    expect(await openErrorOf('etcd://127.0.0.1:1')).toMatch(/127\.0\.0\.1:1 does not respond: connect ECONNREFUSED/);
  });

  describe('with TLS', () => {
    let authority: TestAuthority;
    let stranger: TestAuthority;
    let own: TestCertificate;
    let secure: string;
    beforeAll(async () => {
      authority = new TestAuthority(server.folder);
      stranger = new TestAuthority(server.folder, 'stranger');
      own = authority.sign('app');
      secure = await new EtcdAdministrator(server).secure(authority);
    });

    it('suggests etcds:// in its error if the client connects without TLS to a server that requires it', async () => {
      expect(await openErrorOf(server.url)).toMatch(/requires TLS: if so, use etcds:\/\//);
    });

    it('connects only if the certificate authority of the server is trusted', async () => {
      const { caFile } = authority;

      expect(await openErrorOf(secure)).toMatch(/authority that this process does not trust.*tls\.caFile/);
      expect(await openErrorOf(secure, { tls: { caFile: stranger.caFile } })).toMatch(/does not trust/);
      expect(await openErrorOf(secure, { tls: { caFile } })).toBe('none');
      expect(await openErrorOf(secure.replace('127.0.0.1', 'localhost'), { tls: { caFile } })).toMatch(
        /certificate is for another host name/,
      );
    });

    it('presents a client certificate if etcd requires one, and reloads the certificate after a renewal', async () => {
      const { caFile } = authority;
      await new EtcdAdministrator(server).secure(authority, { wantsCertificates: true });

      expect(await openErrorOf(secure, { tls: { caFile } })).toMatch(/client certificate: set tls\.certFile/);
      const strange = stranger.sign('app');
      expect(await openErrorOf(secure, { tls: { caFile, ...strange } })).toMatch(/rejects the certificate/);
      const log = etcd(secure, { callMs, tls: { caFile, ...strange } }).open('jobs');
      renameSync(own.certFile, strange.certFile);
      renameSync(own.keyFile, strange.keyFile);
      await log.open();
      await log.close();
    });

    it('points to etcd’s --listen-client-http-urls flag in its error if the address serves only gRPC and not the HTTP API', async () => {
      const { certFile, keyFile } = authority.sign('grpc');
      const [cert, key] = [readFileSync(certFile), readFileSync(keyFile)];
      const servers = [
        // This server sends an HTTP/2 SETTINGS frame without waiting for the client's preface.
        createServer(
          (socket) =>
            void socket
              .on('error', () => undefined)
              .resume()
              .end(Buffer.from('000000040000000000', 'hex')),
        ),
        createTlsServer({ cert, key, ALPNProtocols: ['h2'] }),
      ];
      const messages: string[] = [];
      for (const [index, grpc] of servers.entries()) {
        await new Promise<void>((resolve) => grpc.listen(0, '127.0.0.1', resolve));
        const host = `127.0.0.1:${(grpc.address() as AddressInfo).port}`;
        messages.push(
          await openErrorOf(`${index === 0 ? 'etcd' : 'etcds'}://${host}`, { tls: { caFile: authority.caFile } }),
        );
        await new Promise((resolve) => grpc.close(resolve));
      }

      expect(messages).toEqual(servers.map(() => expect.stringContaining('--listen-client-http-urls')));
    });

    it('reports that etcd has TLS disabled, instead of reporting an unresponsive server', async () => {
      await server.restart();

      expect(await openErrorOf(secure)).toMatch(/the TLS handshake failed.*use etcd:\/\//);
    });

    it.each(['end', 'resetAndDestroy'] as const)(
      'reports that etcd has TLS disabled if the server closes the handshake with socket.%s()',
      async (close) => {
        const plain = createServer((socket) => socket.on('error', () => undefined).once('data', () => socket[close]()));
        await new Promise<void>((resolve) => plain.listen(0, '127.0.0.1', resolve));

        const message = await openErrorOf(`etcds://127.0.0.1:${(plain.address() as AddressInfo).port}`);
        await new Promise((resolve) => plain.close(resolve));

        expect(message).toMatch(/the TLS handshake failed/);
      },
    );

    it('fails at startup if a configured TLS file is missing', () => {
      const credentials = { username: 'app', passwordFile: '/nowhere/password' };

      expect(() => etcd(secure, { tls: { caFile: '/nowhere/ca.pem' } }).open('jobs')).toThrow(
        /tls\.caFile cannot be read.*\/nowhere\/ca\.pem/,
      );
      expect(() =>
        etcd(secure, { tls: { certFile: authority.caFile, keyFile: authority.caFile } }).open('jobs'),
      ).toThrow(/with a matching key/);
      expect(() => etcd(secure, { credentials }).open('jobs')).toThrow(
        /credentials\.passwordFile cannot be read.*\/nowhere\/password/,
      );
    });
  });

  it('explains missing credentials, a wrong password and a missing etcd role, without revealing the password', async () => {
    await server.restart();
    await new EtcdAdministrator(server).enable();
    const credentials = { username: 'app', password: 's3cret' };

    expect(await openErrorOf(server.url)).toMatch(/requires authentication: set credentials/);
    const wrong = await openErrorOf(server.url, { credentials });
    expect(wrong).toMatch(/no user app with this password/);
    expect(wrong).not.toContain('s3cret');
    const app = { username: 'app', password: 'app' };
    expect(await openErrorOf(server.url, { credentials: app, prefix: 'shop/' })).toMatch(
      /User app needs a role.*readwrite shop\/jobs\//,
    );
  });

  it.each([{ username: 'app', password: undefined }, { username: '', password: 'x' }, { username: 'app' }])(
    'rejects incomplete credentials without contacting etcd: %j',
    (half) => {
      expect(() => etcd('etcd://db', { credentials: half as { username: string; password: string } })).toThrow(
        /environment variable/,
      );
    },
  );
});

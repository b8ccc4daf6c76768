import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { UndiciTransport } from '@toystore/contracts';

import { createJsonLogger } from '../log/json-logger.js';
import { bootService, clusterSecret as secret } from '../testing/boot-service.js';
import { CollectingSink } from '../testing/collecting-sink.js';
import { sendRaw } from '../testing/raw-http.js';
import { signFor } from '../testing/sign-for.js';
import { portOf, TinyInternalModule, tinyState } from '../testing/tiny-store.js';

import { HmacAuthenticator, type HmacAuthenticatorOptions } from './hmac-authenticator.js';

const deletion = '/cache/products/tux';

describe('an app for service-to-service calls, which requires HMAC signatures', () => {
  const sink = new CollectingSink();
  const catalog = new HmacAuthenticator({ self: 'catalog', secret });
  let app: NestFastifyApplication;
  let port: number;

  beforeAll(async () => {
    app = await bootService(
      { imports: [TinyInternalModule] },
      { kind: 'internal', logger: createJsonLogger({ level: 'debug', worker: 'frontend-1', sink }) },
    );
    await app.listen(0, '127.0.0.1');
    port = portOf(app);
  });
  afterAll(() => app.close());
  beforeEach(() => {
    tinyState.deletions = 0;
    tinyState.bytes = 0;
  });

  const signed = (
    method: string,
    path: string,
    { signer = catalog, receiver = 'frontend-1', body = Buffer.alloc(0) } = {},
  ): Record<string, string> => signFor(app.get(HmacAuthenticator), signer, { method, path, receiver, body });
  const signedWith = (options: Partial<HmacAuthenticatorOptions>): Record<string, string> =>
    signed('DELETE', deletion, { signer: new HmacAuthenticator({ self: 'catalog', secret, ...options }) });

  it('executes a signed call', async () => {
    const response = await sendRaw(port, 'DELETE', deletion, { headers: signed('DELETE', deletion) });

    expect(response?.status).toBe(204);
    expect(tinyState.deletions).toBe(1);
  });

  it('executes a call with an unusually encoded path, if that encoding was signed', async () => {
    const path = '/%63ache/products/%74ux';

    const response = await sendRaw(port, 'DELETE', path, { headers: signed('DELETE', path) });

    expect(response?.status).toBe(204);
  });

  it('passes a binary body to the handler unchanged', async () => {
    const body = Buffer.from([0, 1, 2, 0xff, 0x7b]);
    const path = '/raft/orders/messages';

    const response = await sendRaw(port, 'POST', path, {
      body,
      headers: { 'content-type': 'application/octet-stream', ...signed('POST', path, { body }) },
    });

    expect(response?.status).toBe(204);
    expect(tinyState.bytes).toBe(5);
  });

  it.each([
    [deletion],
    ['/%63ache/products/tux'],
    ['/cache/products/%74ux'],
    ['/cache/%70roducts/tux'],
    ['/cache/products/tux?x=1'],
    ['/cache/products/tux?'],
    ['/cache/products/tux#x'],
    ['/cache/products/tux;x'],
    ['/cache/products/..'],
    ['/cache/products/%2e%2e'],
    ['/cache/products/a%2Fb'],
  ])('rejects an unsigned DELETE %s', async (path) => {
    const response = await sendRaw(port, 'DELETE', path);

    expect([response?.status, tinyState.deletions]).toEqual([401, 0]);
    expect(JSON.parse(response?.body ?? '')).toMatchObject({ type: 'urn:toystore:problem:unauthenticated' });
    expect(response?.headers['www-authenticate']).toMatch(/^Toystore-2 realm="frontend-1", challenge="/);
  });

  it.each([
    ['//cache/products/tux'],
    ['/cache//products/tux'],
    ['/Cache/products/tux'],
    ['/cache/products/tux/'],
    ['/./cache/products/tux'],
    ['/x/../cache/products/tux'],
  ])('responds with 404 to the non-canonical path %s, signed or not', async (path) => {
    const unsigned = await sendRaw(port, 'DELETE', path);
    const response = await sendRaw(port, 'DELETE', path, { headers: signed('DELETE', path) });

    expect([unsigned?.status, response?.status, tinyState.deletions]).toEqual([404, 404, 0]);
  });

  it('rejects a call that is replayed', async () => {
    const headers = signed('DELETE', deletion);
    await sendRaw(port, 'DELETE', deletion, { headers });

    const response = await sendRaw(port, 'DELETE', deletion, { headers });

    expect([response?.status, tinyState.deletions]).toEqual([401, 1]);
  });

  it.each<[string, () => Record<string, string>]>([
    ['for another path', () => signed('DELETE', '/cache/products/lego')],
    ['for another method', () => signed('POST', deletion)],
    ['for another receiver', () => signed('DELETE', deletion, { receiver: 'frontend-2' })],
    ['for another body', () => signed('DELETE', deletion, { body: Buffer.from('x') })],
    ['with a short MAC', () => ({ authorization: `${signed('DELETE', deletion)['authorization']}`.slice(0, -20) })],
    ['with an empty Authorization header', () => ({ authorization: '' })],
    ['with a different secret', () => signedWith({ secret: 'x'.repeat(40) })],
    [
      'for no challenge',
      () =>
        new HmacAuthenticator({ self: 'catalog', secret }).sign({
          method: 'DELETE',
          path: deletion,
          receiver: 'frontend-1',
          body: Buffer.alloc(0),
        }),
    ],
  ])('rejects a call that is signed %s', async (_label, headers) => {
    const response = await sendRaw(port, 'DELETE', deletion, { headers: headers() });

    expect([response?.status, tinyState.deletions]).toEqual([401, 0]);
  });

  it('responds with 401 to an unsigned request without parsing its body', async () => {
    const response = await sendRaw(port, 'POST', '/raft/orders/messages', {
      body: '{',
      headers: { 'content-type': 'application/json' },
    });

    expect(response?.status).toBe(401);
    expect(response?.headers['www-authenticate']).toBe('Toystore-2');
  });

  it('executes the calls of a client that does not know the challenge yet', async () => {
    const auth = new HmacAuthenticator({ self: 'catalog', secret });
    const transport = new UndiciTransport({
      baseUrl: `http://127.0.0.1:${port}`,
      receiver: 'frontend-1',
      sign: (call) => auth.sign(call),
    });

    const responses = [1, 2].map(() => transport.request({ method: 'DELETE', path: deletion, deadlineMs: 60_000 }));

    expect((await Promise.all(responses)).map(({ status }) => status)).toEqual([204, 204]);
    expect(tinyState.deletions).toBe(2);
    await transport.close();
  });

  it('explains in its 401 response that the cluster secrets differ, and how to fix that', async () => {
    const stranger = new HmacAuthenticator({ self: 'catalog', secret: 'x'.repeat(40) });
    const headers = stranger.sign({ method: 'DELETE', path: deletion, receiver: 'frontend-1', body: Buffer.alloc(0) });

    const response = await sendRaw(port, 'DELETE', deletion, { headers });

    expect(JSON.parse(response?.body ?? '')).toMatchObject({
      status: 401,
      reason: 'bad_signature',
      detail: expect.stringMatching(/^frontend-1 does not accept the signature of catalog: .* CLUSTER_SECRET/),
    });
  });

  it('rejects a body that was modified in transit', async () => {
    const path = '/raft/orders/messages';
    const headers = {
      'content-type': 'application/octet-stream',
      ...signed('POST', path, { body: Buffer.from('yes') }),
    };

    const response = await sendRaw(port, 'POST', path, { body: 'no!', headers });

    expect([response?.status, tinyState.bytes]).toEqual([401, 0]);
  });

  it('responds with 401 or 405 to every unsigned method on every internal path', async () => {
    const statuses = await Promise.all(
      ['/cache/products/tux', '/raft/orders/messages'].flatMap((path) =>
        ['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'TRACE'].map(
          async (method) => (await sendRaw(port, method, path))?.status,
        ),
      ),
    );

    expect(statuses.filter((status) => status !== 401 && status !== 405)).toEqual([]);
  });

  it('serves the health routes without a signature', async () => {
    expect((await sendRaw(port, 'GET', '/health/live'))?.status).toBe(200);
    expect((await sendRaw(port, 'GET', '/health/ready'))?.status).toBe(200);
  });

  it('responds with 404 to a route of the public API', async () => {
    expect((await sendRaw(port, 'GET', '/products/tux'))?.status).toBe(404);
  });

  it('writes neither the secret nor a signature to its log', () => {
    const log = sink.lines.join('');

    expect(log).not.toContain(secret);
    expect(log).not.toMatch(/Toystore-\d [a-z]+-?\d?:/);
  });
});

describe('an app that requires HMAC signatures, with a library that registers its own body parser', () => {
  it('verifies the signature against the body that the library’s parser returns', async () => {
    const caller = new HmacAuthenticator({ self: 'order-1', secret });
    const app = await bootService(
      { imports: [TinyInternalModule] },
      { kind: 'internal', logger: createJsonLogger({ level: 'debug', worker: 'order-2', sink: new CollectingSink() }) },
    );
    const parseAs = { parseAs: 'buffer' } as const;
    app
      .getHttpAdapter()
      .getInstance()
      .addContentTypeParser('application/octet-stream', parseAs, (_request, body, done) => done(null, body));
    await app.listen(0, '127.0.0.1');
    tinyState.bytes = 0;
    const path = '/raft/orders/messages';
    const post = async (sent: Buffer): Promise<number> => {
      const headers = signFor(app.get(HmacAuthenticator), caller, {
        method: 'POST',
        path,
        receiver: 'order-2',
        body: Buffer.from([1, 2, 3]),
      });
      const response = await fetch(`http://127.0.0.1:${portOf(app)}${path}`, {
        method: 'POST',
        headers: { ...headers, 'content-type': 'application/octet-stream' },
        body: new Uint8Array(sent),
      });
      return response.status;
    };

    const genuine = await post(Buffer.from([1, 2, 3]));
    const forged = await post(Buffer.from([1, 2, 4]));
    await app.close();

    expect([genuine, forged, tinyState.bytes]).toEqual([204, 401, 3]);
  });
});

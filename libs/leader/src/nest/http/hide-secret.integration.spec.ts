import { once } from 'node:events';
import { type IncomingMessage, type RequestListener, type Server, createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { describe, expect, it } from '@jest/globals';
import { All, Controller, Get, Req } from '@nestjs/common';
import type { AbstractHttpAdapter } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { until } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { createApplication } from '../../../test/http/server-application.js';
import type { GroupSettings } from '../../group/options/group-settings.js';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { ForwardToLeader } from './forward-to-leader.decorator.js';

const secret = 'the-secret-of-this-test';
const auth = sharedSecret(secret);
type AnyRequest = IncomingMessage & { readonly raw?: IncomingMessage };

function viewsOf(given: AnyRequest): string {
  const { url, headers, rawHeaders, headersDistinct } = given.raw ?? given;
  return JSON.stringify([url, given.headers, headers, rawHeaders, headersDistinct]);
}

@Controller()
class Routes {
  @All('echo')
  echo(@Req() incoming: AnyRequest): string {
    return viewsOf(incoming);
  }

  @Get('forwarded')
  @ForwardToLeader()
  forwarded(@Req() incoming: AnyRequest): string {
    return viewsOf(incoming);
  }

  @Get('verified')
  verified(@Req() { headers }: AnyRequest): void {
    auth.verify?.({ method: 'GET', path: '/verified', headers, body: Buffer.alloc(0) });
  }
}

async function send(url: string, headers: Record<string, string | string[]> = {}) {
  const sent = request(url, { agent: false, headers: { 'X-Leader-Secret': secret, 'x-other': 'kept', ...headers } });
  const [response] = (await once(sent.end(), 'response')) as [IncomingMessage];
  return { status: response.statusCode, text: (await response.toArray()).join('') };
}

/** Each function returns an adapter whose request logger writes to `seen`. */
const adapters: [string, (seen: string[]) => AbstractHttpAdapter][] = [
  [
    'Express',
    (seen) => {
      const adapter = new ExpressAdapter();
      adapter.use((incoming: AnyRequest, _: unknown, next: () => void) => (seen.push(viewsOf(incoming)), next()));
      return adapter;
    },
  ],
  [
    'Fastify',
    (seen) => {
      const serializers = { req: (incoming: object) => ({ url: viewsOf(incoming as AnyRequest) }) };
      return new FastifyAdapter({ logger: { serializers, stream: { write: (line) => void seen.push(line) } } });
    },
  ],
];

describe.each(adapters)('the header x-leader-secret on %s', (_, adapterFor) => {
  async function start(settings: Partial<GroupSettings>, controllers = [Routes]) {
    const seen: string[] = [];
    const group = { name: 'main', engine: memoryEngine(), ...settings };
    const application = await createApplication([group], { adapter: adapterFor(seen), controllers });
    await application.listen();
    return { ...application, seen, server: application.app.getHttpServer() as Server };
  }

  it.each<[string, Partial<GroupSettings>]>([
    ['has no secret', {}],
    ["has auth: 'none'", { auth: 'none' }],
    ['has the secret', { auth }],
    ['has another secret', { auth: sharedSecret('another-secret-of-16') }],
  ])('reaches no logger of an instance that %s', async (_, settings) => {
    const { url, seen } = await start(settings, []);

    for (const path of ['/leader/status', '/leader/log', '/leader/unknown', '/other']) {
      await send(url + path);
      await send(url + path, { origin: 'http://page.test', 'X-Leader-Secret': [secret, secret] });
    }

    expect(seen.join()).toMatch(/leader\/status.*leader\/unknown.*kept/s);
    expect(seen.join()).not.toContain(secret);
  });

  it.each([[{}], [{ expect: '100-continue' }], [{ connection: 'upgrade', upgrade: 'h2c' }]])(
    'reaches no handler, which still receives the other headers of %j',
    async (headers) => {
      const { url } = await start({ auth });

      const { text } = await send(`${url}/echo`, headers);

      expect(text.match(/kept/g)).toHaveLength(4);
      expect(text).not.toContain(secret);
    },
  );

  it("reaches no listener of the server's upgrades, such as a WebSocket gateway", async () => {
    const { url, server } = await start({ auth });
    server.prependListener('upgrade', (incoming: IncomingMessage, socket: Duplex) =>
      socket.end(`HTTP/1.1 400 Bad Request\r\n\r\n${viewsOf(incoming)}`),
    );

    const { text } = await send(`${url}/socket`, { connection: 'upgrade', upgrade: 'websocket' });

    expect(text).toContain('kept');
    expect(text).not.toContain(secret);
  });

  it('reaches no handler through a server that Nest did not create', async () => {
    const instance = (await start({ auth })).app.getHttpAdapter().getInstance() as { routing?: RequestListener };
    const server = createServer(instance.routing ?? (instance as RequestListener)).listen(0, '127.0.0.1');
    afterTest(() => void server.close());
    await once(server, 'listening');

    const { text } = await send(`http://127.0.0.1:${(server.address() as AddressInfo).port}/echo`);

    expect(text).toContain('kept');
    expect(text).not.toContain(secret);
  });

  it('reaches neither instance of a forwarded request', async () => {
    const engine = memoryEngine();
    const leader = await start({ auth, engine });
    await until('a leader', () => leader.group.election.isLeader());
    const follower = await start({ auth, engine });
    await until('the follower knows it', () => follower.group.election.state().leader !== undefined);

    const { text } = await send(`${follower.url}/forwarded`);

    expect(text).toContain('x-leader-forwarded-by');
    expect([text, ...leader.seen, ...follower.seen].join()).not.toContain(secret);
  });

  const ownScheme: CallAuthenticator = {
    verifiesBody: false,
    sign: () => ({ 'x-leader-secret': secret }),
    verify: ({ headers }) => expect(headers['x-leader-secret']).toBe(secret),
  };

  it.each([
    ['sharedSecret', auth],
    ['an authenticator that reads the header itself', ownScheme],
  ])("is still checked by the package's guard, with %s", async (_, given) => {
    const { url, app, group } = await start({ auth: given });
    const statusOf = async (headers: Record<string, string>) => (await send(`${url}/leader/status`, headers)).status;
    const ways = [{}, { origin: 'http://page.test' }, { connection: 'upgrade', upgrade: 'h2c' }];
    // With a stream service, the package itself passes on the requests for other upgrades.
    const service = { purpose: 'tests', host: 'a', secret: Buffer.alloc(32), serve: () => undefined };
    app.get(LeaderGroups).memberStreams.add(group, '/service', service);

    for (const way of ways as Record<string, string>[])
      expect([await statusOf(way), await statusOf({ ...way, 'X-Leader-Secret': 'wrong' })]).toEqual([200, 401]);
  });

  it("can still be verified by sharedSecret on another route, such as one of the cache's", async () => {
    const { url } = await start({ auth });

    expect((await send(`${url}/verified`)).status).toBe(200);
    expect((await send(`${url}/verified`, { 'X-Leader-Secret': 'wrong' })).status).toBe(500);
  });
});

import { once } from 'node:events';
import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { describe, expect, it } from '@jest/globals';
import { Controller, HostParam, Post, Req } from '@nestjs/common';
import type { AbstractHttpAdapter } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';
import { until } from '@toystore/harness';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { recordedAddress } from '../../../test/http/recorded-address.js';
import { type ServerApplication, createApplication } from '../../../test/http/server-application.js';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { ForwardToLeader } from './forward-to-leader.decorator.js';

type Request = IncomingMessage & { readonly hostname: string; readonly raw?: IncomingMessage };

@Controller('notes')
@ForwardToLeader()
class NotesController {
  @Post()
  add(@Req() request: Request): object {
    const { headers, headersDistinct, rawHeaders } = request.raw ?? request;
    const raw = rawHeaders.filter((_, at) => at % 2 === 1 && /host$/i.test(rawHeaders[at - 1] ?? ''));
    const { hostname } = request;
    return { hostname, headers, hosts: [...new Set([headers.host, ...(headersDistinct['host'] ?? []), ...raw])] };
  }
}

@Controller({ path: 'tenant', host: ':tenant.shop.example' })
@ForwardToLeader()
class TenantController {
  @Post()
  name(@HostParam('tenant') tenant: string): object {
    return { tenant };
  }
}

const [secret, otherSecret] = ['0123456789abcdef', 'fedcba9876543210'];
const host = 'acme.shop.example:8443';

async function post(url: string, headers: IncomingHttpHeaders): Promise<Record<string, unknown>> {
  const [response] = (await once(request(url, { method: 'POST', headers, agent: false }).end(), 'response')) as [
    IncomingMessage,
  ];
  return (await json(response)) as Record<string, unknown>;
}

describe.each<[string, () => AbstractHttpAdapter]>([
  ['Express', () => new ExpressAdapter()],
  ['Fastify', () => new FastifyAdapter()],
  ['NodeAdapter', () => new NodeAdapter()],
])('the host of a request that is forwarded on %s', (_, adapter) => {
  /** Starts a leader behind a proxy that records the forwarded requests, and a follower. */
  async function start(leaderAuth = sharedSecret(secret), followerAuth: CallAuthenticator = leaderAuth) {
    const engine = memoryEngine();
    const member = async (auth: CallAuthenticator, more: object): Promise<ServerApplication> => {
      const parts = { adapter: adapter(), controllers: [NotesController, TenantController] };
      return (await createApplication([{ name: 'main', engine, auth, ...more }], parts)).listen();
    };
    const proxy = await recordedAddress();
    const leader = await member(leaderAuth, { members: [{ id: 'leader', url: proxy.url }] });
    proxy.target = leader.url;
    await until('a leader', () => leader.group.election.state().serving);
    const follower = await member(followerAuth, { lead: false, replaceSecret: true });
    await until('a follower', () => follower.group.election.state().leader === 'leader');
    const forwarded = () =>
      proxy.calls.filter(({ route }) => !route.includes('/leader/')).map(({ headers }) => headers);
    return { leader: leader.url, follower: follower.url, forwarded, proxyHost: new URL(proxy.url).host };
  }

  it("reaches the leader's router and handler, while a proxy between the members sees the leader's", async () => {
    const { follower, forwarded, proxyHost } = await start();

    const seen = await post(`${follower}/notes`, { host, authorization: 'Bearer ada', 'x-leader-host': '00 bank' });

    expect(seen).toMatchObject({ hostname: 'acme.shop.example', hosts: [host] });
    expect(seen['headers']).toMatchObject({ authorization: 'Bearer ada' });
    expect(seen['headers']).not.toHaveProperty('x-leader-host');
    expect(await post(`${follower}/tenant`, { host })).toEqual({ tenant: 'acme' });
    expect(forwarded().map((headers) => headers.host)).toEqual([proxyHost, proxyHost]);
  });

  it('has a MAC that is valid for no other host, and opens no route', async () => {
    const { leader, follower, forwarded } = await start();
    await post(`${follower}/notes`, { host });
    const [mac] = String(forwarded()[0]?.['x-leader-host']).split(' ');

    for (const value of [`${mac} bank.shop.example`, `${mac}`, `é ${host}`, ''])
      expect(await post(`${leader}/notes`, { 'x-leader-host': value })).toMatchObject({ hostname: '127.0.0.1' });
    for (const headers of [forwarded()[0] ?? {}, { 'x-leader-secret': mac }])
      expect(await post(`${leader}/leader/transfers`, headers)).toMatchObject({ status: 401 });
  });

  it('is restored during a rotation of the secret', async () => {
    const [old, rotated] = [
      sharedSecret(secret, { second: otherSecret }),
      sharedSecret(otherSecret, { second: secret }),
    ];
    const { follower } = await start(old, rotated);

    expect(await post(`${follower}/notes`, { host })).toMatchObject({ hostname: 'acme.shop.example' });
  });
});

import 'reflect-metadata';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

import { afterEach, describe, expect, it } from '@jest/globals';
import { Injectable, type INestApplicationContext } from '@nestjs/common';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { FitToLead, LeaderGroups, LeaderModule, sharedSecret, type CallAuthenticator } from '@quorumkit/leader';
import { freePort } from '@quorumkit/leader/testing';

import type { InstanceOptions } from '../instances/instance-options.js';
import { CoherentCacheModule } from '../module/coherent-cache.module.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { acrossInstances } from './across-instances.js';

const [oldSecret, newSecret] = ['the-secret-of-last-year', 'the-secret-of-this-year'];

const upgrades = {
  rejects: (socket: Duplex) => socket.end('HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n'),
  resets: (socket: Duplex) => socket.destroy(),
  ignores: (socket: Duplex) => socket.resume().on('end', () => socket.destroy()),
  strips: undefined,
};

interface Setting {
  readonly host?: 'Express' | 'Fastify' | 'no HTTP';
  readonly upgrade?: keyof typeof upgrades;
  readonly auth?: readonly [CallAuthenticator | 'none', CallAuthenticator | 'none'];
  readonly leaderUsesInstances?: boolean;
  readonly follower?: InstanceOptions;
  /** If set, the proxy calls this to respond to `/service-calls` requests instead of forwarding them to the leader. */
  readonly intercept?: (response: ServerResponse) => void;
}

const pairs: (readonly [leader: INestApplicationContext, follower: INestApplicationContext])[] = [];
const cleanUps: (() => unknown)[] = [];
afterEach(async () => {
  // Close the follower first. Without a leader, it would wait for `waitMs` to report its pending writes.
  await Promise.all(pairs.splice(0).map(([leader, follower]) => follower.close().then(() => leader.close())));
  await Promise.all(cleanUps.splice(0).map((cleanUp) => cleanUp()));
});

async function proxyTo(port: number, { upgrade = 'rejects', intercept }: Setting): Promise<string> {
  const proxy = createServer((incoming: IncomingMessage, response) => {
    if (intercept && incoming.url?.includes('/service-calls')) return intercept(response);
    const { upgrade: _, connection: __, ...headers } = incoming.headers;
    const outgoing = request(
      { host: '127.0.0.1', port, path: incoming.url, method: incoming.method, headers },
      (reply) => reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
    );
    incoming.pipe(outgoing.on('error', () => response.destroy()));
  });
  const onUpgrade = upgrades[upgrade];
  if (onUpgrade) proxy.on('upgrade', (_, socket) => onUpgrade(socket.on('error', () => socket.destroy())));
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  cleanUps.push(() => proxy.close().closeAllConnections());
  return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

@Injectable()
class NeverLeads {
  @FitToLead()
  isFit() {
    return false;
  }
}

/**
 * Starts two members of a leader group, each behind a proxy. A member that serves HTTP has a global prefix, and also a
 * guard if `auth` is a secret.
 */
async function twoMembers(setting: Setting) {
  const {
    host = 'Express',
    auth = [sharedSecret(oldSecret), sharedSecret(oldSecret)],
    leaderUsesInstances = true,
  } = setting;
  const folder = await mkdtemp(join(tmpdir(), 'proxied-'));
  cleanUps.push(() => rm(folder, { recursive: true }));
  const ports = [await freePort(), await freePort()] as const;
  const members = await Promise.all(
    ports.map(async (port, at) => ({ id: `m${at}`, priority: 2 - at, url: await proxyTo(port, setting) })),
  );
  const start = async (at: 0 | 1): Promise<INestApplicationContext> => {
    const port = ports[at];
    const group = { members, nodeId: `m${at}`, dataDir: join(folder, `${at}`), auth: auth[at] };
    const instances = acrossInstances({ waitMs: 600_000, ...(at === 1 && setting.follower) });
    const imports = [
      LeaderModule.forRoot({ ...group, metrics: false, ...(host === 'no HTTP' && { listen: { port } }) }),
      CoherentCacheModule.forRoot({ metrics: false, instances: at === 1 || leaderUsesInstances ? instances : 'one' }),
    ];
    const module = await Test.createTestingModule({ imports, providers: at === 1 ? [NeverLeads] : [] }).compile();
    if (host === 'no HTTP') return module.init();
    const app =
      host === 'Fastify' ? module.createNestApplication(new FastifyAdapter()) : module.createNestApplication();
    app.setGlobalPrefix('api');
    if (auth[at] !== 'none') app.useGlobalGuards({ canActivate: () => false });
    await app.listen(port, '127.0.0.1');
    return app;
  };
  const apps = await Promise.all([start(0), start(1)]);
  pairs.push(apps);
  while (apps.some((app) => app.get(LeaderGroups).find()?.election.state().leader !== 'm0')) await sleep(5);
  return { leader: apps[0].get(CoherentCache), follower: apps[1].get(CoherentCache) };
}

async function cachePrice(cache: CoherentCache): Promise<void> {
  while (cache.get('toys/tux') === undefined) await Promise.all([cache.wrap('toys/tux', () => 10), sleep(5)]);
}

describe('cache instances behind a proxy that does not forward HTTP Upgrade requests', () => {
  const rotating = [
    sharedSecret(newSecret, { second: oldSecret }),
    sharedSecret(oldSecret, { second: newSecret }),
  ] as const;
  // These keys exceed the 100 kB body limit of Express's JSON parser.
  const keys = ['toys/tux', ...Array.from({ length: 400 }, (_, at) => `shelves/${at}`.padEnd(300, '.'))];

  it.each<[string, Setting]>([
    ['on Express, during a secret rotation', { auth: rotating }],
    ['on Express without a secret', { upgrade: 'strips', auth: ['none', 'none'] }],
    ['on Fastify', { host: 'Fastify', upgrade: 'ignores' }],
    ['in applications without an HTTP server', { host: 'no HTTP', upgrade: 'resets' }],
  ])("still cache values and invalidate each other's entries %s", async (_, setting) => {
    const { leader, follower } = await twoMembers(setting);
    const held: unknown[] = [];

    for (const writer of [leader, follower]) {
      await Promise.all([cachePrice(leader), cachePrice(follower)]);
      await writer.mutate(keys, () => 12);
      held.push(leader.get('toys/tux'), follower.get('toys/tux'));
    }

    expect(held).toEqual([undefined, undefined, undefined, undefined]);
  });

  it("invalidate the leader's entry when a follower that does not cache (serve: false) writes", async () => {
    const { leader, follower } = await twoMembers({ follower: { serve: false } });
    await cachePrice(leader);

    await follower.mutate('toys/tux', () => 12);

    expect(leader.get('toys/tux')).toBeUndefined();
  });

  it('allow a write when there is nothing to invalidate: the follower does not cache, and the leader confirms that it does not use acrossInstances()', async () => {
    const { follower } = await twoMembers({ leaderUsesInstances: false, follower: { serve: false } });

    expect(await follower.mutate('toys/tux', () => 12)).toBe(12);
  });

  it("reject a follower's write instead of trusting an unsigned response which claims that the leader needs no invalidations", async () => {
    const content = JSON.stringify({ kind: 'absent', leadsIn: 1 });
    const intercept = (response: ServerResponse) => void response.end(JSON.stringify({ content, proof: '' }));
    const { leader, follower } = await twoMembers({
      upgrade: 'strips',
      intercept,
      follower: { serve: false, waitMs: 3_000 },
    });
    await cachePrice(leader);

    await expect(follower.mutate('toys/tux', () => 12)).rejects.toMatchObject({ code: 'cache_change_refused' });
  });
});

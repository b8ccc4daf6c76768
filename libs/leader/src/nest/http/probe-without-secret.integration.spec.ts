import { describe, expect, it } from '@jest/globals';
import { Controller, Get, ImATeapotException } from '@nestjs/common';
import type { AbstractHttpAdapter } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';
import { until } from '@toystore/harness';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { recordedAddress } from '../../../test/http/recorded-address.js';
import { Reminders, createApplication } from '../../../test/http/server-application.js';
import type { GroupSettings } from '../../group/options/group-settings.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { LeaderGroups } from '../hosting/leader-groups.js';

@Controller('orders')
class OrdersController {
  @Get()
  list(): void {}
}

const byGuard = 418;
const loginGuard = { canActivate: () => Promise.reject(new ImATeapotException()) };

describe.each<[string, () => AbstractHttpAdapter]>([
  ['Express', () => new ExpressAdapter()],
  ['Fastify', () => new FastifyAdapter()],
  ['NodeAdapter', () => new NodeAdapter()],
])("a follower's probe in a group without a secret, behind a global login guard on %s,", (_, adapter) => {
  async function start(others: readonly GroupSettings[] = []) {
    const engine = memoryEngine();
    const member = async (groups: readonly GroupSettings[]): Promise<string> => {
      const parts = {
        adapter: adapter(),
        providers: others.length > 0 ? [] : [Reminders],
        controllers: [OrdersController],
      };
      const { app, url, listen } = await createApplication(groups, parts);
      app.useGlobalGuards(loginGuard);
      await listen();
      await until('a leader', () => app.get(LeaderGroups).find('main')?.election.state().leader);
      return url;
    };
    const address = await recordedAddress();
    const leader = await member([...others, { name: 'main', engine, members: [{ id: 'a', url: address.url }] }]);
    address.target = leader;
    const follower = await member([{ name: 'main', engine, lead: false }]);
    const probe = await until('a probe', () =>
      address.calls.find(({ route, status }) => route === 'GET /leader/status' && status),
    );
    return { leader, follower, probe, headers: { 'x-leader-secret': String(probe.headers['x-leader-secret']) } };
  }

  it("receives the leader's status, which a stranger does not", async () => {
    const { leader, follower, probe, headers } = await start();

    const status = await (await fetch(`${leader}/leader/status`, { headers })).text();
    const strangers = await Promise.all([
      fetch(`${leader}/leader/status`),
      fetch(`${leader}/leader/status`, { headers: { 'x-leader-secret': 'tokens guessed' } }),
      fetch(`${leader}/leader/status`, { headers: { 'x-leader-secret': 'tokens ' } }),
      fetch(`${follower}/leader/status`, { headers }),
    ]);

    expect(probe.status).toBe(200);
    expect(status).not.toContain(headers['x-leader-secret'].split(' ')[1]);
    expect(strangers.map(({ status }) => status)).toEqual([byGuard, byGuard, byGuard, byGuard]);
  });

  it('carries a value that opens no other route and no other group', async () => {
    const { leader, headers } = await start([
      { name: 'other', engine: memoryEngine(), auth: sharedSecret('0123456789abcdef') },
    ]);
    const post = {
      method: 'POST',
      headers: { ...headers, 'content-type': 'application/json' },
      body: '{"group":"main"}',
    };

    const responses = await Promise.all([
      ...['/orders', '/leader/fitness', '/leader/log', '/leader/members'].map((path) =>
        fetch(`${leader}${path}?group=main`, { headers }),
      ),
      ...['/leader/transfers', '/leader/job-requests'].map((path) => fetch(leader + path, post)),
      ...['/leader/status', '/leader/status?group=other'].map((path) => fetch(leader + path, { headers })),
    ]);

    for (const { status } of responses) expect([401, byGuard]).toContain(status);
  });
});

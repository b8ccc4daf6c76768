import { type RequestListener, type Server, createServer, get } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, it } from '@jest/globals';
import type { HttpException } from '@nestjs/common';
import { BehaviorSubject } from 'rxjs';
import { getGlobalDispatcher, ProxyAgent, setGlobalDispatcher } from 'undici/index.js';
import type { ElectionState } from '../../group/election/election.js';
import { forwardToLeader } from './leader-forwarding.js';
import { MisroutedRequests } from './misrouted-requests.js';
import type { ForwardingMember } from './route-to-leader.js';
import { listenOnLoopback } from '../../../test/loopback.js';

const servers: Server[] = [];
const warnings: string[] = [];

afterEach(async () => {
  warnings.length = 0;
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
});

async function listen(handler: RequestListener): Promise<string> {
  const server = createServer(handler);
  servers.push(server);
  return listenOnLoopback(server);
}

function following(leaderUrl: string | undefined, id = 'a'): BehaviorSubject<ElectionState> {
  return new BehaviorSubject({ id, role: 'follower', term: 1, leader: leaderUrl && 'b', leaderUrl } as ElectionState);
}

/**
 * Starts a member that follows the leader at `leaderUrl`. It responds with "here" to requests that it handles itself.
 */
function follower(leaderUrl: string | undefined, basePath = ''): Promise<string> {
  return memberIn(following(leaderUrl), { basePath: () => basePath });
}

function memberIn(state$: BehaviorSubject<ElectionState>, more: Partial<ForwardingMember> = {}): Promise<string> {
  const member: ForwardingMember = {
    group: 'g',
    auth: 'none',
    election: { state: () => state$.value, state$ },
    leaderBehindOwnUrl: () => undefined,
    basePath: () => '',
    misrouted: new MisroutedRequests((line) => warnings.push(line)),
    timeoutMs: 100,
    ...more,
  };
  return listen((request, response) => {
    forwardToLeader(member, request, response)
      .then((isHandled) => isHandled || response.end('here'))
      .catch((error: HttpException) => response.writeHead(error.getStatus()).end(JSON.stringify(error.getResponse())));
  });
}

describe('forwardToLeader', () => {
  it('forwards the method, path, headers and body, and returns the response', async () => {
    const leader = await listen((request, response) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        const { method, url, headers } = request;
        response.writeHead(418, { 'x-kept': 'yes' });
        response.end(`${method} ${url} ${headers['x-mine']} ${Buffer.concat(chunks).toString()}`);
      });
    });
    const url = await follower(`${leader}/behind/proxy`, '/api');

    const result = await fetch(`${url}/api/toys?a=1`, { method: 'PUT', headers: { 'x-mine': 'tux' }, body: 'raw' });

    expect([result.status, result.headers.get('x-kept')]).toEqual([418, 'yes']);
    expect(await result.text()).toBe('PUT /behind/proxy/toys?a=1 tux raw');
  });

  it('responds with 503 when no leader becomes known', async () => {
    const response = await fetch(await follower(undefined));

    expect([response.status, await response.json()]).toMatchObject([503, { code: 'NO_LEADER', definite: true }]);
  });

  it('waits for a running election to end before it forwards', async () => {
    const state$ = following(undefined);
    const url = await memberIn(state$, { timeoutMs: 30_000 });
    servers[0]?.on('request', () => state$.next({ ...state$.value, role: 'leader' }));

    expect(await (await fetch(url)).text()).toBe('here');
  });

  it('does not forward a request twice: a follower responds with 421 to a request that another member forwarded to it', async () => {
    const second = await memberIn(following('http://127.0.0.1:1', 'c'));

    const response = await fetch(await memberIn(following(second), { timeoutMs: 30_000 }));

    expect([response.status, await response.json()]).toMatchObject([421, { code: 'NOT_LEADER', definite: true }]);
    expect(warnings).toEqual([expect.stringContaining('arrived at this follower')]);
  });

  it.each(['a', 'b'])(
    "responds with 503 instead of looping when the leader's address points back to the forwarding follower (member id %s)",
    async (id) => {
      const state$ = following(undefined, id);
      const url = await memberIn(state$, { timeoutMs: 30_000 });
      state$.next(following(url, id).value);

      const response = await fetch(url);

      expect([response.status, await response.json()]).toMatchObject([503, { definite: true }]);
      expect(warnings).toEqual([expect.stringContaining('announce the same address')]);
    },
  );

  it('does not reuse a connection that has led to another member', async () => {
    let first: unknown;
    const leader = await listen(({ socket }, response) =>
      response.writeHead(socket === (first ??= socket) ? 421 : 200).end(),
    );
    const url = await memberIn(following(leader), { timeoutMs: 30_000 });
    const statuses = [];

    for (let count = 0; count < 4; count++)
      statuses.push(await new Promise((resolve) => get(url, (response) => resolve(response.resume().statusCode))));

    expect(statuses).toEqual([421, 200, 200, 200]);
  });

  it('bypasses a global fetch dispatcher that uses a proxy', async () => {
    const leader = await listen((_, response) => response.end('leader'));
    const url = await memberIn(following(leader), { timeoutMs: 30_000 });
    const original = getGlobalDispatcher();
    setGlobalDispatcher(
      new ProxyAgent({ uri: await listen((_, response) => response.end('proxy')), proxyTunnel: false }),
    );

    const body = await new Promise((resolve) => get(url, (response) => resolve(text(response))));
    setGlobalDispatcher(original);

    expect(body).toBe('leader');
  });

  it.each([
    ['certainly did not arrive', async () => 'http://127.0.0.1:1', 503, true],
    ['may have arrived', () => listen(() => undefined), 504, false],
  ])(
    'responds to a forwarding failure with 503 if the leader cannot have received the request, otherwise with 504: the request %s',
    async (_, leader, status, definite) => {
      const response = await fetch(await follower(await leader()), { method: 'POST', body: 'x' });

      expect([response.status, await response.json()]).toMatchObject([status, { status, definite }]);
    },
  );
});

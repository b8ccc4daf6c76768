import { type RequestListener, type Server, createServer } from 'node:http';
import { afterEach, describe, expect, it } from '@jest/globals';
import type { HttpException } from '@nestjs/common';
import type { ElectionState } from '../../group/election/election.js';
import { forwardToLeader } from './leader-forwarding.js';
import { freePort } from '../../testing/free-port.js';

const servers: Server[] = [];

afterEach(async () => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
});

async function listen(handler: RequestListener): Promise<string> {
  const server = createServer(handler);
  servers.push(server);
  const port = await freePort();
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  return `http://127.0.0.1:${port}`;
}

/** A member that follows the one at `leaderUrl`; what it would handle itself is answered with "here". */
function follower(leaderUrl: string | undefined, basePath = ''): Promise<string> {
  const state = { id: 'a', role: 'follower', leader: leaderUrl && 'b', leaderUrl } as ElectionState;
  const member = { group: 'g', election: { state: () => state }, basePath: () => basePath, timeoutMs: 100 };
  return listen((request, response) => {
    forwardToLeader(member, request, response)
      .then((isAnswered) => isAnswered || response.end('here'))
      .catch((error: HttpException) => response.writeHead(error.getStatus()).end(JSON.stringify(error.getResponse())));
  });
}

describe('forwardToLeader', () => {
  it('passes method, path, headers and body on, and the answer back', async () => {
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

    const answer = await fetch(`${url}/api/toys?a=1`, { method: 'PUT', headers: { 'x-mine': 'tux' }, body: 'raw' });

    expect([answer.status, answer.headers.get('x-kept')]).toEqual([418, 'yes']);
    expect(await answer.text()).toBe('PUT /behind/proxy/toys?a=1 tux raw');
  });

  it('handles a request here that another member has forwarded, and while no leader is known', async () => {
    const second = await follower(await follower(undefined));
    const first = await follower(second);

    expect(await (await fetch(await follower(undefined))).text()).toBe('here');
    expect(await (await fetch(first)).text()).toBe('here');
  });

  it.each([
    ['certainly did not arrive', async () => 'http://127.0.0.1:1', 503, true],
    ['may have arrived', () => listen(() => undefined), 504, false],
  ])('says so when the request %s', async (_, leader, status, definite) => {
    const answer = await fetch(await follower(await leader()), { method: 'POST', body: 'x' });

    expect([answer.status, await answer.json()]).toMatchObject([status, { status, definite }]);
  });
});

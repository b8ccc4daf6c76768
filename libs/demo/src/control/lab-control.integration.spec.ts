import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { labCommandsPath, labPagePath } from '@toystore/contracts';
import {
  sendCommand,
  command,
  describeCommandResult,
  fetchBreakages,
  fetchLabView,
  isLab,
  describeActionResult,
  parseLabAccess,
} from './lab-control.js';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

const token = 'a-token_of-24-bytes-in-base64url';

async function lab(
  status: number,
  responseBody: string,
): Promise<{ url: string; heard: { token: unknown; body: string }[] }> {
  const received: { token: unknown; body: string }[] = [];
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      received.push({ token: request.headers.authorization, body });
      response.writeHead(status).end(responseBody);
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/commands`, heard: received };
}

describe("the demo page's client for the control endpoint of the lab (the local process supervisor)", () => {
  it("parses the endpoint's URL and token from the URL fragment that the lab generates", () => {
    const { hash } = new URL(labPagePath({ controlPort: 40123, token }), 'http://127.0.0.1:8080');

    expect(parseLabAccess(hash)).toEqual({ url: `http://127.0.0.1:40123${labCommandsPath}`, token });
  });

  it.each(['', '#', '#cluster', `#lab=${token}`, `#lab=evil.example:80,${token}`, `#lab=1,short`, `#lab=1,${token}/x`])(
    'finds no endpoint in the invalid URL fragment %j',
    (fragment) => {
      expect(parseLabAccess(fragment)).toBeUndefined();
    },
  );

  it('fetches the faults that can be injected, and returns none if an older lab does not know the command', async () => {
    const breakages = [{ key: 'l', title: 'Kill the leader', what: '…', command: '…', order: { kind: 'kill' } }];
    const { url } = await lab(200, JSON.stringify({ breakages }));
    const earlier = await lab(409, '{"error":{"code":"invalid-command","message":"Unknown command"}}');

    expect(await fetchBreakages({ url, token })).toEqual(breakages);
    expect(await fetchBreakages({ url: earlier.url, token })).toEqual([]);
  });

  it("fetches the lab's state, and can start or stop the simulated shoppers in the same request", async () => {
    const { url, heard: received } = await lab(200, '{"hasFaults":false}');

    const responses = [await fetchLabView({ url, token }), await fetchLabView({ url, token }, 'stop')];

    expect(responses).toEqual([
      { kind: 'done', body: { hasFaults: false } },
      { kind: 'done', body: { hasFaults: false } },
    ]);
    expect(received.map(({ body }) => body)).toEqual(['{"kind":"watch"}', '{"kind":"traffic","wish":"stop"}']);
  });

  it('describes the result of a fault action by its title, with the reason if the action failed', async () => {
    const { url } = await lab(200, '{"name":"order-2","pid":4711}');
    const rejecting = await lab(409, '{"error":{"code":"no-leader","message":"No order replica leads."}}');
    const order = { kind: 'pause', name: 'leader' };

    expect(describeActionResult('Pause the leader', await sendCommand({ url, token }, order))).toBe(
      'You: Pause the leader: order-2.',
    );
    expect(describeActionResult('Pause the leader', await sendCommand({ url: rejecting.url, token }, order))).toBe(
      '“Pause the leader” failed: No order replica leads.',
    );
  });

  it('sends a kill command with the token, and describes its result', async () => {
    const { url, heard: received } = await lab(200, '{"name":"order-1","pid":4711}');

    const response = await command({ url, token }, 'kill', 'order-1');

    expect(received).toEqual([{ token: `Bearer ${token}`, body: '{"kind":"kill","name":"order-1","signal":"KILL"}' }]);
    expect(describeCommandResult('kill', 'order-1', response)).toBe('You: order-1 (pid 4711) was killed (SIGKILL).');
  });

  it.each([
    [409, '{"error":{"code":"already-dead","message":"order-1 is already dead."}}', /order-1 is already dead/],
    [502, 'no json', /the lab is unreachable or has not authorized this page/],
    [
      401,
      '{"error":{"code":"invalid-command","message":"wrong token"}}',
      /the lab is unreachable or has not authorized this page/,
    ],
  ])('explains why a command failed, given the response %d %s', async (status, body, message) => {
    const { url } = await lab(status, body);

    expect(describeCommandResult('start', 'order-1', await command({ url, token }, 'start', 'order-1'))).toMatch(
      message,
    );
  });

  it('treats an endpoint as the lab only if it accepts the token', async () => {
    const known = await lab(200, '{}');
    const other = await lab(401, '{}');

    expect([await isLab({ url: known.url, token }), await isLab({ url: other.url, token })]).toEqual([true, false]);
    expect(known.heard).toEqual([{ token: `Bearer ${token}`, body: '{"kind":"status"}' }]);
  });

  it('reports a command as unanswered when the lab is unreachable', async () => {
    const { url } = await lab(200, '{}');
    await new Promise((resolve) => servers.splice(0)[0]?.close(resolve));

    expect(await command({ url, token }, 'pause', 'order-1')).toEqual({ kind: 'unanswered' });
  });
});

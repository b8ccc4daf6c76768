import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { PeerLane } from './peer-lane.js';

interface Arrived {
  readonly body: string;
  readonly signature: string | undefined;
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
}

describe('PeerLane, a pipelined HTTP connection to one peer,', () => {
  let server: Server;
  let arrived: Arrived[];
  let onArrival: () => void;
  let lane: PeerLane;

  beforeEach(async () => {
    arrived = [];
    onArrival = () => undefined;
    server = createServer((request, response) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        const signature = request.headers.authorization;
        arrived.push({ body: Buffer.concat(chunks).toString(), signature, request, response });
        onArrival();
      });
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    lane = new PeerLane({
      baseUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      path: '/messages',
      inFlightMax: 4,
      requestTimeoutMs: 60_000,
      connectTimeoutMs: 60_000,
      answerBytesMax: 1024,
      now: () => 0,
    });
  });

  afterEach(async () => {
    await lane.close();
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  });

  /**
   * Sends a request, and resolves with the response's status code or the error message.
   * If the request is rejected, it is retried with `retryAuthorization` as its authorization header.
   */
  const post = (body: string, retryAuthorization?: string): Promise<number | string> =>
    new Promise((resolve) =>
      lane.post(
        Buffer.from(body),
        { authorization: 'first' },
        {
          answered: (status) => resolve(status),
          failed: (error) => resolve(error.message),
          refused: () => (retryAuthorization === undefined ? undefined : { authorization: retryAuthorization }),
        },
      ),
    );
  const sent = (): (string | undefined)[] => arrived.map(({ body, signature }) => `${body} ${signature}`);
  /**
   * Calls `act` once `count` pipelined requests have reached the server, so that all are in flight before the first
   * gets its response. HTTP/1.1 servers respond in order.
   */
  const onceArrived = (count: number, act: () => void): void => {
    onArrival = () => {
      if (arrived.length !== count) return;
      onArrival = () => arrived.at(-1)?.response.writeHead(204).end();
      act();
    };
  };

  it('does not resend requests that were in flight when the connection broke', async () => {
    onceArrived(3, () => arrived[0]?.request.socket.destroy());

    const broken = await Promise.all([post('1'), post('2'), post('3')]);
    const later = await post('4');

    expect(broken.map((outcome) => typeof outcome)).toEqual(['string', 'string', 'string']);
    expect(later).toBe(204);
    expect(sent()).toEqual(['1 first', '2 first', '3 first', '4 first']);
    expect(lane.inFlight).toBe(0);
  });

  const reject = ({ response }: Arrived): unknown => response.writeHead(401, { 'www-authenticate': 'Test' }).end();

  it('resends requests once after a 401, with new signatures and in order', async () => {
    onceArrived(3, () => arrived.forEach(reject));

    const statuses = await Promise.all([post('1', 'second'), post('2', 'second'), post('3', 'second')]);

    expect(statuses).toEqual([204, 204, 204]);
    expect(sent()).toEqual(['1 first', '2 first', '3 first', '1 second', '2 second', '3 second']);
  });

  it('returns a 401 to the caller if the re-signed retry also gets one, or if the request cannot be re-signed', async () => {
    onArrival = () => reject(arrived.at(-1) as Arrived);

    expect([await post('1', 'second'), await post('2')]).toEqual([401, 401]);
    expect(sent()).toEqual(['1 first', '1 second', '2 first']);
  });
});

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

import { buffer } from 'node:stream/consumers';
import type { TransportCall } from '../transport/http-transport.js';
import { unreachable } from '../unreachable.js';

import { renderResponse, type ScriptedPeer } from './scripted-peer.js';

/** A fake HTTP server on the loopback interface. A `ScriptedPeer` function decides how it handles each request. */
export class LoopbackPeer {
  private server: Server | undefined;
  private port = 0;
  connections = 0;

  constructor(private readonly peer: ScriptedPeer) {}

  /** Starts listening and returns the base URL. After `stop` it reuses the same port, to simulate a restarted peer. */
  async start(): Promise<string> {
    const server = createServer((request, response) => void this.serve(request, response));
    server.on('connection', () => (this.connections += 1));
    this.server = server;
    await new Promise<void>((resolve) => server.listen(this.port, '127.0.0.1', resolve));
    this.port = (server.address() as AddressInfo).port;
    return `http://127.0.0.1:${this.port}`;
  }

  async stop(): Promise<void> {
    const { server } = this;
    if (server === undefined) return;
    this.server = undefined;
    const closed = new Promise<void>((resolve) => server.close(() => resolve()));
    server.closeAllConnections();
    await closed;
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const reply = await this.peer({
      method: request.method as TransportCall['method'],
      path: request.url ?? '',
      headers: request.headers,
      body: await buffer(request),
    });
    switch (reply.kind) {
      case 'answer': {
        const { status, headers, body } = renderResponse(reply);
        response.writeHead(status, body.length === 0 ? headers : { ...headers, 'content-length': String(body.length) });
        response.end(body);
        return;
      }
      case 'refuse_connection':
        throw new Error('A peer that refuses connections does not listen: stop it instead.');
      case 'break_connection':
        request.socket.destroy();
        return;
      case 'break_answer':
        response.writeHead(200, { 'content-length': '100' });
        response.write('half of it', () => request.socket.destroy());
        return;
      case 'stall_answer':
        response.writeHead(200, { 'content-length': '100' });
        response.write('half of it');
        return;
      case 'stay_silent':
        return;
      default:
        unreachable(reply);
    }
  }
}

import { once } from 'node:events';
import { createServer, request, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { until } from '@toystore/harness';

/** A proxy in front of the catalog that can delay its responses for one product, as a slow network would. */
export class CatalogGate {
  private held: (() => void)[] | undefined;

  private constructor(
    private readonly server: Server,
    readonly url: string,
  ) {}

  static async open(catalogPort: number, heldPath: string): Promise<CatalogGate> {
    const server = createServer((incoming, response) => {
      const outgoing = request(
        {
          host: '127.0.0.1',
          port: catalogPort,
          method: incoming.method,
          path: incoming.url,
          headers: incoming.headers,
        },
        (reply: IncomingMessage) => {
          const passOn = (): void => {
            response.writeHead(reply.statusCode ?? 502, reply.headers);
            reply.pipe(response);
          };
          if (gate.held !== undefined && incoming.url === heldPath && incoming.method === 'GET') gate.held.push(passOn);
          else passOn();
        },
      );
      outgoing.on('error', () => response.destroy());
      incoming.pipe(outgoing);
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const gate = new CatalogGate(server, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    return gate;
  }

  /** Holds back responses for the product until `release` is called. */
  hold(): void {
    this.held = [];
  }

  /** Resolves when the catalog has responded to a request for the product and the proxy is holding that response. */
  async responseHeld(): Promise<void> {
    await until('a response is held', () => (this.held?.length ?? 0) > 0, 240_000);
  }

  release(): void {
    const held = this.held ?? [];
    this.held = undefined;
    for (const passOn of held) passOn();
  }

  async close(): Promise<void> {
    this.release();
    this.server.closeAllConnections();
    this.server.close();
    await once(this.server, 'close');
  }
}

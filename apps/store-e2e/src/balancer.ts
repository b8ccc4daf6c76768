import { Agent, createServer, type IncomingMessage, request, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

interface Backend {
  readonly url: string;
  readonly connections: Agent;
  isUp: boolean;
  failuresInARow: number;
}

/** The health check interval, and the number of consecutive failures that takes a frontend out of rotation. */
const health = { periodMs: 100, failuresMax: 2 };

/**
 * A typical load balancer. It polls the health of each frontend, and distributes requests round-robin among the healthy
 * ones over keep-alive connections. It never retries, and responds with 502 if it cannot deliver a request.
 */
export class Balancer {
  private readonly backends: readonly Backend[];
  private readonly server: Server;
  private readonly polling: Promise<unknown>;
  private turn = 0;
  private isOpen = true;

  /** @param path - The path prefix under which the shop is served. The balancer strips it before forwarding. */
  private constructor(
    urls: readonly string[],
    private readonly path: string,
  ) {
    this.backends = urls.map((url) => ({
      url,
      connections: new Agent({ keepAlive: true }),
      isUp: false,
      failuresInARow: 0,
    }));
    this.server = createServer((incoming, clientResponse) => this.deliver(incoming, clientResponse));
    // Never close an idle client connection, because a request could already be in flight on it.
    this.server.keepAliveTimeout = 0;
    this.polling = Promise.all(this.backends.map((backend) => this.poll(backend)));
  }

  static async start(urls: readonly string[], { path = '' } = {}): Promise<Balancer> {
    const balancer = new Balancer(urls, path);
    await new Promise<void>((resolve) => balancer.server.listen(0, '127.0.0.1', resolve));
    return balancer;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}${this.path}`;
  }

  /** The URLs of the frontends that currently receive requests. */
  up(): readonly string[] {
    return this.backends.filter(({ isUp }) => isUp).map(({ url }) => url);
  }

  async stop(): Promise<void> {
    this.isOpen = false;
    await this.polling;
    for (const { connections } of this.backends) connections.destroy();
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private async poll(backend: Backend): Promise<void> {
    while (this.isOpen) {
      const isHealthy = await fetch(`${backend.url}/health/ready`, { headers: { connection: 'close' } }).then(
        async (clientResponse) => {
          await clientResponse.arrayBuffer();
          return clientResponse.ok;
        },
        () => false,
      );
      backend.failuresInARow = isHealthy ? 0 : backend.failuresInARow + 1;
      if (isHealthy) backend.isUp = true;
      if (backend.failuresInARow >= health.failuresMax) backend.isUp = false;
      await sleep(health.periodMs);
    }
  }

  private deliver(incoming: IncomingMessage, clientResponse: ServerResponse): void {
    const up = this.backends.filter(({ isUp }) => isUp);
    const backend = up[this.turn++ % up.length];
    if (backend === undefined) {
      clientResponse.writeHead(502).end('no frontend is up');
      return;
    }
    if (!incoming.url?.startsWith(`${this.path}/`)) {
      clientResponse.writeHead(404).end('not the shop');
      return;
    }
    const { connection: _, ...headers } = incoming.headers;
    const outgoing = request(
      new URL(incoming.url.slice(this.path.length), backend.url),
      { agent: backend.connections, method: incoming.method, headers },
      (response) => {
        const { connection: _own, 'keep-alive': _time, ...passed } = response.headers;
        clientResponse.writeHead(response.statusCode ?? 502, passed);
        response.pipe(clientResponse);
        response.on('error', () => clientResponse.destroy());
      },
    );
    outgoing.on('error', (error) => {
      if (clientResponse.headersSent) clientResponse.destroy();
      else clientResponse.writeHead(502).end(`${backend.url}: ${error.message}`);
    });
    incoming.pipe(outgoing);
  }
}

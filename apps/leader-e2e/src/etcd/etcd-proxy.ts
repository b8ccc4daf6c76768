import { createServer, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { request } from 'undici/index.js';
import type { TestServer } from '@toystore/harness';

type StubResponse = { readonly status: number; readonly body: object | string } | 'silence';

/** A proxy in front of etcd that responds to selected paths itself, to imitate other releases and broken members. */
export class EtcdProxy {
  /** Stub responses that the proxy sends instead of forwarding a request to etcd, keyed by the end of its path. */
  readonly responses = new Map<string, StubResponse>();
  readonly requestedPaths: string[] = [];

  private constructor(
    private readonly server: Server,
    readonly url: string,
  ) {}

  /** @param path - The path prefix that the proxy strips before it forwards a request. */
  static async before({ url }: Pick<TestServer, 'url'>, path = ''): Promise<EtcdProxy> {
    const origin = url.replace(/^etcd:/, 'http:');
    const server = createServer((incoming, outgoing) => {
      const { url: target = '', method = 'GET', headers } = incoming;
      proxy.requestedPaths.push(target);
      const own = [...proxy.responses].find(([end]) => target.endsWith(end))?.[1];
      if (own === 'silence') return;
      if (own !== undefined) {
        const { status, body } = own;
        return void respondWith(outgoing, status, typeof body === 'string' ? body : JSON.stringify(body));
      }
      if (!target.startsWith(`${path}/`)) return void respondWith(outgoing, 404, 'no such page');
      const { authorization } = headers;
      request(`${origin}${target.slice(path.length)}`, {
        method: method as 'GET' | 'POST',
        headers: authorization === undefined ? {} : { authorization },
        ...(method === 'POST' && { body: incoming }),
      }).then(
        ({ statusCode, body }) => body.pipe(outgoing.writeHead(statusCode)),
        (error: unknown) => respondWith(outgoing, 502, String(error)),
      );
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const proxy = new EtcdProxy(server, `etcd://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
    return proxy;
  }

  async dispose(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}

function respondWith(outgoing: ServerResponse, status: number, text: string): void {
  outgoing.writeHead(status).end(text);
}

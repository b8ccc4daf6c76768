import { once } from 'node:events';
import { type IncomingHttpHeaders, type RequestListener, createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterTest } from '../after-test.js';

/** The address that a member announces. It records each request, and refuses streams. */
export interface RecordedAddress {
  readonly url: string;
  /** Each request's method and path, without the query, and its headers. */
  readonly calls: { readonly route: string; readonly headers: IncomingHttpHeaders; status?: number }[];
  /** The URL to which requests are passed, or the listener of a stranger that has taken over the address. */
  target: string | RequestListener;
}

export async function recordedAddress(): Promise<RecordedAddress> {
  const server = createServer((incoming, outgoing) => {
    const { method, headers, url = '' } = incoming;
    const call: RecordedAddress['calls'][number] = { route: `${method} ${url.split('?')[0]}`, headers };
    address.calls.push(call);
    outgoing.once('finish', () => (call.status = outgoing.statusCode));
    if (typeof address.target === 'function') return address.target(incoming, outgoing);
    const passed = request(address.target + url, { method, headers, agent: false }, (response) =>
      response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
    );
    incoming.pipe(passed.on('error', () => outgoing.destroy()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  afterTest(() => server.close().closeAllConnections());
  const address: RecordedAddress = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    calls: [],
    target: (_, outgoing) => outgoing.writeHead(404).end(),
  };
  return address;
}

import { ClientRequest } from 'node:http';
import { type Socket, connect, isIP } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { lookUpHost } from '../../primitives/host-lookup.js';
import { sendInBackground } from '../../primitives/tracing.js';

/**
 * Creates a GET request on a direct connection of its own. It uses neither an agent nor `http.request`, because
 * applications replace both to reach an outbound proxy. Even `agent: false` instantiates the class of the global agent.
 */
export function upgradeRequest(
  url: URL,
  { socketPath, headers }: { readonly socketPath: string | undefined; readonly headers: Record<string, string> },
): ClientRequest {
  return sendInBackground(
    (trace) =>
      new ClientRequest({
        path: url.pathname + url.search,
        headers: { host: url.host, ...headers, ...trace },
        createConnection: () => connectTo(url, socketPath),
      }),
  );
}

function connectTo({ protocol, hostname, port }: URL, path: string | undefined): Socket {
  const host = hostname.replace(/^\[|\]$/g, '');
  const isTls = protocol === 'https:';
  const place =
    path === undefined ? { host, port: Number(port) || (isTls ? 443 : 80), lookup: lookUpHost } : { host, path };
  return isTls ? connectTls({ ...place, ...(isIP(host) === 0 && { servername: host }) }) : connect(place);
}

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';

/** The hop-by-hop headers, which apply to one connection and not to the message (RFC 9110 §7.6.1). */
const hopByHop = new Set(
  'connection expect host http2-settings keep-alive proxy-authenticate proxy-authorization proxy-connection te trailer transfer-encoding upgrade'.split(
    ' ',
  ),
);

/**
 * A request with the client information that the application has determined. Express and `@fastify/middie` set these
 * properties according to their `trust proxy` setting.
 */
export type ClientRequest = IncomingMessage & {
  readonly ip?: string | undefined;
  readonly protocol?: string | undefined;
  /** The host name, including the port. */
  readonly host?: string | undefined;
  readonly hostname?: string | undefined;
};

type Headers = Readonly<Record<string, string | string[] | undefined>>;

/**
 * Returns the end-to-end headers, which are those that are neither hop-by-hop nor listed in the `Connection` header.
 */
export function endToEnd(headers: Headers): Record<string, string | string[]> {
  const named = String(headers['connection'] ?? '')
    .toLowerCase()
    .split(',')
    .map((name) => name.trim());
  const kept = Object.entries(headers).filter(
    // HTTP/2 represents the request line as pseudo-headers, whose names begin with a colon.
    ([name, value]) => value !== undefined && !hopByHop.has(name) && !named.includes(name) && !name.startsWith(':'),
  );
  return Object.fromEntries(kept) as Record<string, string | string[]>;
}

/**
 * Returns the headers that identify the original client to a leader whose `trust proxy` setting trusts the members.
 * They contain only what this application itself trusts, so an address claimed by an untrusted client is not forwarded.
 *
 * This member takes the place of the peer that connected to it, and does not add a hop. An application that trusts a
 * fixed number of proxies therefore determines the same client on the leader.
 */
export function clientHeaders(request: ClientRequest): IncomingHttpHeaders {
  const { headers, socket } = request;
  const ip = request.ip ?? socket.remoteAddress;
  const protocol = request.protocol ?? (socket instanceof TLSSocket ? 'https' : 'http');
  const host = hostOf(request);
  const forwarded = [
    ...(ip === undefined ? [] : [`for=${quoted(ip.includes(':') ? `[${ip}]` : ip)}`]),
    ...(host === undefined ? [] : [`host=${quoted(host)}`]),
    `proto=${protocol}`,
  ];
  return {
    'x-forwarded-for': ip === undefined ? undefined : trustedHops(ip, headers['x-forwarded-for'], socket.remoteAddress),
    'x-forwarded-host': host,
    'x-forwarded-proto': protocol,
    forwarded: forwarded.join(';'),
  };
}

/**
 * Returns the value of `X-Forwarded-For`: the client's address, followed by the proxies that the application trusts.
 */
function trustedHops(ip: string, claimed: string | string[] | undefined, connectedFrom: string | undefined): string {
  const hops = String(claimed ?? '')
    .split(',')
    .map((address) => address.trim());
  const first = ip === connectedFrom ? -1 : hops.lastIndexOf(ip);
  return first < 0 ? ip : hops.slice(first).join(', ');
}

/** Returns the host including its port, which Fastify does not pass to middleware. */
function hostOf({ host, hostname, headers }: ClientRequest): string | undefined {
  if (host !== undefined) return host;
  const requestedHost = headers.host ?? (headers[':authority'] as string | undefined);
  const claimed = String(headers['x-forwarded-host'] ?? '')
    .split(',')
    .at(-1)
    ?.trim();
  const isTrusted = (name: string | undefined): boolean => name?.replace(/:\d+$/, '') === hostname;
  return hostname === undefined || isTrusted(requestedHost) ? requestedHost : isTrusted(claimed) ? claimed : hostname;
}

function quoted(text: string): string {
  return `"${text.replaceAll(/["\\]/g, String.raw`\$&`)}"`;
}

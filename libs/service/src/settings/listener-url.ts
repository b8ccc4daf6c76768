import { isIPv6 } from 'node:net';

/**
 * A server can listen on a wildcard address, but a client cannot connect to one. These are the loopback equivalents.
 */
const callable: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

/** Returns the URL at which the local machine can reach a listener on `host`. IPv6 addresses are put in brackets. */
export function listenerUrl(host: string, port: number): string {
  const address = callable[host] ?? host;
  return `http://${isIPv6(address) ? `[${address}]` : address}:${port}`;
}

import dns from 'node:dns';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';

import { ConfigError } from '../config/config-error.js';

/**
 * Where a server listens, and how other processes call it. The two can disagree although the settings look right,
 * because Debian and Ubuntu resolve a machine's own name to 127.0.1.1 on that machine.
 */
export interface ListenAddress {
  readonly host: string;
  readonly port: number;
  /** The setting that contains `host`, for error messages. Default `HOST`. */
  readonly hostVariable?: string;
  /** The URL at which other processes call this server. */
  readonly advertisedUrl?: string | undefined;
  /** Processes that must be able to call this server. */
  readonly callers?: readonly { readonly url: string }[];
}

/** Throws a `ConfigError` if `host` is a name that resolves to loopback, although a caller is on another machine. */
export async function requireReachable(address: ListenAddress): Promise<void> {
  const { host, hostVariable = 'HOST', callers = [] } = address;
  // An IP address or `localhost` is a deliberate choice, for example for a tunnel.
  if (callers.length === 0 || isIP(host) !== 0 || host === 'localhost' || isBehindProxy(address)) return;
  const [bound] = await resolveHost(host);
  if (bound === undefined || !isLoopback(bound)) return;
  for (const caller of new Set(callers.map(({ url }) => hostOf(url)))) {
    const addresses = await resolveHost(caller);
    if (addresses.length === 0 || addresses.some(isOfThisMachine)) continue;
    const wanted = `this machine's IP address, because ${host} resolves to ${bound} here, and ${caller} cannot reach a process that listens there`;
    throw new ConfigError([{ variable: hostVariable, given: host, wanted }]);
  }
}

/**
 * Returns the loopback address at which processes on this machine will call the server, unless it already listens there.
 *
 * @param bound - The IP address on which the server listens.
 */
export async function missingLoopback(address: ListenAddress, bound: string): Promise<string | undefined> {
  if (address.advertisedUrl === undefined || isBehindProxy(address) || bound === '::') return undefined;
  const name = hostOf(address.advertisedUrl);
  const addresses = isIP(name) === 0 ? await resolveHost(name) : [];
  const isServed = addresses.some((each) => each === bound || (bound === '0.0.0.0' && isIP(each) === 4));
  const loopbacks = isServed ? [] : addresses.filter(isLoopback);
  // A hosts file may list ::1 although IPv6 is turned off.
  return loopbacks.find((each) => isIP(each) === 4) ?? loopbacks[0];
}

function isBehindProxy({ advertisedUrl, port }: ListenAddress): boolean {
  if (advertisedUrl === undefined) return false;
  const url = URL.canParse(advertisedUrl) ? new URL(advertisedUrl) : undefined;
  return url?.protocol !== 'http:' || Number(url.port || 80) !== port;
}

/** Returns no addresses for a name that does not resolve, as is normal for a container that has not started yet. */
function resolveHost(host: string): Promise<readonly string[]> {
  return new Promise((resolve) =>
    dns.lookup(host, { all: true }, (error, found) => resolve(error ? [] : found.map(({ address }) => address))),
  );
}

function hostOf(url: string): string {
  return new URL(url).hostname.replace(/^\[|\]$/g, '');
}

function isLoopback(address: string): boolean {
  return address === '::1' || address.startsWith('127.');
}

function isOfThisMachine(address: string): boolean {
  return (
    isLoopback(address) ||
    Object.values(networkInterfaces()).some((own) => own?.some((each) => each.address === address))
  );
}

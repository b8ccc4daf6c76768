import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { LabError } from '../lab-error.js';
import { portBlock, portOwners, type StoreSize } from './port-block.js';
import { storeLinks } from './store-links.js';
import { storeHosts, type StoreHosts } from './store-topology.js';

const loopback = '127.0.0.1';
/** This range is below the ephemeral ports of Linux (from 32768) and macOS (from 49152). */
const freeRange = { lowest: 12_000, highest: 32_000 } as const;
const attemptsMax = 200;
const reservationMs = 600_000;

/** Whether a listener could be opened on `port` right now; another process may still take it afterwards. */
export function isPortFree(port: number, host = loopback): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const probe = createServer();
    probe.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE' || error.code === 'EACCES') resolve(false);
      else
        reject(
          new LabError(
            'invalid-command',
            `The store cannot listen on ${host}: it is not an address of this machine (${error.code}). Nothing was started. Change HOST or INTERNAL_HOST.`,
            { cause: error },
          ),
        );
    });
    probe.listen({ port, host, exclusive: true }, () => probe.close(() => resolve(true)));
  });
}

/** The settings that determine which ports a store needs. */
export interface StoreExtent extends StoreSize {
  /** Whether calls between processes go through fault-injecting proxies, which need ports too. Default false. */
  readonly faults?: boolean;
  /** The addresses on which the processes listen. Default: 127.0.0.1. */
  readonly hosts?: StoreHosts;
}

interface StorePort {
  readonly port: number;
  readonly owner: string;
  readonly host: string;
}

function storePorts(
  basePort: number,
  { frontends = 1, catalogs = 1, faults = false, hosts = storeHosts({}) }: StoreExtent,
): readonly StorePort[] {
  const links = faults
    ? storeLinks(basePort, { frontends, catalogs }).map(({ port, from, to }) => ({
        port,
        owner: `the link from ${from} to ${to}`,
        host: loopback,
      }))
    : [];
  const listeners = portOwners(portBlock(basePort, { frontends, catalogs }));
  return [...listeners.map((owner) => ({ ...owner, host: hosts[owner.listener] })), ...links];
}

async function takenAmong(ports: readonly StorePort[]): Promise<readonly StorePort[]> {
  const free = await Promise.all(ports.map(({ port, host }) => isPortFree(port, host)));
  return ports.filter((_, offset) => free[offset] === false);
}

/**
 * Reserves all of the TCP ports or none, by binding the UDP ports with the same numbers as locks. `freePort` of
 * `@quorumkit/leader/testing` locks ports the same way, but importing it would load Nest into this CLI.
 */
async function reserve(ports: readonly StorePort[]): Promise<boolean> {
  const locks = ports.map(({ port }) =>
    createSocket('udp4').bind({ port, address: loopback, exclusive: true }).unref(),
  );
  const release = (): void => locks.forEach((lock) => lock.close());
  const outcomes = await Promise.allSettled(locks.map((lock) => once(lock, 'listening')));
  const isReserved = outcomes.every(({ status }) => status === 'fulfilled');
  if (isReserved) setTimeout(release, reservationMs).unref();
  else release();
  return isReserved;
}

/**
 * Finds a block of free ports and returns its base. The ports are reserved against searches in all processes for ten
 * minutes, or until this process exits.
 */
export async function findFreeBasePort(extent: StoreExtent = {}): Promise<number> {
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const basePort = randomInt(freeRange.lowest, freeRange.highest);
    const ports = storePorts(basePort, extent);
    if ((await reserve(ports)) && (await takenAmong(ports)).length === 0) return basePort;
  }
  throw new LabError(
    'port-taken',
    `No free block of ports found in ${attemptsMax} attempts between ${freeRange.lowest} and ${freeRange.highest}.`,
  );
}

/**
 * Resolves if all ports of the block are free. Otherwise rejects with an error that names the ports in use and suggests
 * another block.
 */
export async function requireFreePorts(basePort: number, extent: StoreExtent = {}): Promise<void> {
  const taken = await takenAmong(storePorts(basePort, extent));
  if (taken.length === 0) return;
  const list = taken.map(({ port, owner }) => `port ${port} (for ${owner})`).join(', ');
  throw new LabError(
    'port-taken',
    `In use by another process: ${list}. Nothing was started. Choose another block with --port, for example: npm start -- --port ${suggestBase(basePort)}`,
  );
}

function suggestBase(basePort: number): number {
  return basePort === 9000 ? 9500 : 9000;
}

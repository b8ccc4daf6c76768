import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type KnownFrontend, type SettingsAudit } from '@toystore/contracts';
import { listenerUrl } from '@toystore/service/settings';
import type { ServiceSpec } from '../topology/store-topology.js';
import { queryFailedChecks } from './failed-checks.js';
import { frontendCondition } from './frontend-availability.js';
import { ServicePeers, type TransportFactory } from './service-peers.js';
import { querySettings, type ReportedSettings } from './shop-settings.js';
import { type ServiceStatus, type StatusReport, unobserved } from './status-report.js';

export interface FoundFrontends {
  /** Undefined if no catalog could list the frontends. */
  readonly frontends: readonly ServiceStatus[] | undefined;
  readonly settings: ReportedSettings;
}

/**
 * Queries the frontends of a store that the lab has not started. No setting lists them, so the catalogs name them.
 * Never rejects.
 *
 * @param catalogs - What the catalogs have reported.
 */
export async function findFrontends(
  { catalogLeader }: StatusReport,
  catalogs: ReportedSettings,
  open: TransportFactory,
): Promise<FoundFrontends> {
  // A former leader still lists the frontends that have since been shut down, so it counts only if there is no leader.
  const lists = [...catalogs].filter(([name]) => catalogLeader === null || name === catalogLeader);
  if (lists.length === 0) return { frontends: undefined, settings: new Map() };
  const known = new Map(lists.flatMap(([, { frontends = [] }]) => frontends.map((each) => [each.id, each] as const)));
  const specs = [...known.values()]
    .filter(({ url }) => URL.canParse(url))
    .map(specOf)
    .sort((a, b) => a.name.localeCompare(b.name));
  await using peers = new ServicePeers(specs, open);
  const all = specs.map(({ name }) => peers.peer(name));
  const [settings, checks] = await Promise.all([querySettings(all), Promise.all(all.map(queryFailedChecks))]);
  const frontends = specs.map(({ name, url }, offset): ServiceStatus => {
    const state = checks[offset] === undefined ? 'silent' : 'running';
    return {
      name,
      kind: 'frontend',
      pid: null,
      state,
      url: publicUrlOf(url, settings.get(name)),
      ...unobserved,
      ...frontendCondition(checks[offset]),
    };
  });
  return { frontends, settings };
}

/**
 * Returns the hosts of order replicas on which no frontend is known, provided that every known frontend shares a host
 * with a replica. This reveals a frontend that was shut down, or that died before the leading catalog was elected.
 */
export async function hostsWithoutFrontend(
  services: readonly ServiceStatus[],
  frontends: readonly ServiceStatus[],
): Promise<readonly string[]> {
  const replicas = services.filter(({ kind }) => kind === 'order');
  const [ofReplicas, ofFrontends] = await Promise.all([hostsOf(replicas), hostsOf(frontends)]);
  const isAmong = (hosts: readonly Host[], { addresses }: Host): boolean =>
    hosts.some((other) => other.addresses.some((address) => addresses.includes(address)));
  if (ofFrontends.length === 0 || !ofFrontends.every((host) => isAmong(ofReplicas, host))) return [];
  return ofReplicas.filter((host) => !isAmong(ofFrontends, host)).map(({ name }) => name);
}

interface Host {
  readonly name: string;
  /** The name itself and the addresses to which it resolves. */
  readonly addresses: readonly string[];
}

function hostsOf(services: readonly ServiceStatus[]): Promise<readonly Host[]> {
  const names = new Set(services.map(({ url }) => hostOf(url)));
  return Promise.all(
    [...names].map(async (name) => {
      const resolved = await lookup(name, { all: true }).catch(() => []);
      const addresses = resolved.map(({ address }) => address);
      // A machine may resolve its own name to a loopback address, while its frontend listens on another.
      const isOwnName =
        isIP(name) === 0 && addresses.some((address) => address === '::1' || address.startsWith('127.'));
      const own = isOwnName ? Object.values(networkInterfaces()).flatMap((each) => each ?? []) : [];
      return { name, addresses: [name, ...addresses, ...own.map(({ address }) => address)] };
    }),
  );
}

function hostOf(url: string): string {
  return new URL(url).hostname.replace(/^\[|\]$/g, '');
}

/** Returns the address for shoppers, or the internal one if the frontend has not reported its own. */
function publicUrlOf(internalUrl: string, { host, port }: Partial<SettingsAudit> = {}): string {
  if (host === undefined || port === undefined) return internalUrl;
  return listenerUrl(['0.0.0.0', '::'].includes(host) ? hostOf(internalUrl) : host, port);
}

function specOf({ id, url }: KnownFrontend): ServiceSpec {
  return { name: id, kind: 'frontend', nodeId: id, url, internalUrl: url, entry: '', dataDir: '', env: {} };
}

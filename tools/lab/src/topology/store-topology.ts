import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { listenerUrl, withoutSettingsFiles } from '@toystore/service/settings';
import { areModulesWanted } from '@toystore/service/launch';
import { type CatalogPort, type FrontendPorts, portBlock, type StoreSize } from './port-block.js';
import type { StoreLink } from './store-links.js';

export type ServiceKind = 'catalog' | 'order' | 'frontend';

/** Everything needed to start one process of the store and to reach it. */
export interface ServiceSpec {
  readonly name: string;
  readonly kind: ServiceKind;
  /** The process's id in signed calls. */
  readonly nodeId: string;
  readonly url: string;
  /** The URL of the listener for signed calls. It differs from `url` only for a frontend. */
  readonly internalUrl: string;
  /** The JavaScript file that `node` runs. */
  readonly entry: string;
  /** The process's data folder, with its `service.log`. */
  readonly dataDir: string;
  readonly env: Readonly<Record<string, string>>;
}

export interface TopologyOptions extends StoreSize {
  readonly basePort: number;
  /** The absolute path of the store's data folder. Each process gets a subfolder. */
  readonly dataDir: string;
  /** The checkout that holds `apps/` and `data/toys.csv`. */
  readonly repoRoot: string;
  /**
   * Variables that are added to every process's environment and override the lab's own settings. Two are interpreted by
   * the lab: `HOST` is where the frontends listen for shoppers, and `INTERNAL_HOST` is where all processes listen for
   * each other.
   */
  readonly env?: Readonly<Record<string, string>>;
  /** The fault-injecting proxies. A caller is given the proxy's port instead of its target's. Default: none. */
  readonly links?: readonly StoreLink[];
}

/** Where the processes of a store listen. */
export interface StoreHosts {
  readonly public: string;
  readonly internal: string;
}

const loopback = '127.0.0.1';

export function storeHosts(env: Readonly<Record<string, string | undefined>>): StoreHosts {
  return { public: env['HOST'] || loopback, internal: env['INTERNAL_HOST'] || loopback };
}

/** File with the secret that signs internal calls; every process of the store and the lab read it. */
export function clusterSecretFile(dataDir: string): string {
  return join(dataDir, 'cluster-secret');
}

/** The processes of one store in the order in which they are listed; they may be started in any order. */
export function storeTopology({
  basePort,
  frontends = 1,
  catalogs = 1,
  dataDir,
  repoRoot,
  env: { HOST, INTERNAL_HOST, ...env } = {},
  links = [],
}: TopologyOptions): readonly ServiceSpec[] {
  const hosts = storeHosts({ HOST, INTERNAL_HOST });
  const urlOf = (port: number): string => listenerUrl(hosts.internal, port);
  const ports = portBlock(basePort, { frontends, catalogs });
  /** Returns the URL at which the process `from` calls the process `to`: `port`, or a proxy in front of it. */
  const urlFor = (from: string, to: string, port: number): string => {
    const link = links.find((link) => link.from === from && link.to === to);
    return link === undefined ? urlOf(port) : listenerUrl(loopback, link.port);
  };
  // The catalogs have equal priorities, so leadership is never transferred back to a former leader. After each
  // transfer, sales would have to wait for the frontends' cache leases to expire.
  const catalogMembersFor = (from: string): string =>
    ports.catalogs.map(({ name, port }) => `${name}=${urlFor(from, name, port)};1`).join(',');
  const catalogEnvFor = (from: string): Record<string, string> =>
    catalogs === 1
      ? { CATALOG_URL: urlFor(from, 'catalog', ports.catalog) }
      : { CATALOG_MEMBERS: catalogMembersFor(from) };
  // The replica with the highest number has the highest priority.
  const membersFor = (from: string): string =>
    ports.orders
      .map((port, offset) => {
        const name = `order-${offset + 1}`;
        return `${name}=${urlFor(from, name, port)};${offset + 1}`;
      })
      .join(',');
  // A preloaded hook, such as a tracing agent, needs the unbundled modules and may identify a service by its
  // dist/main.js.
  const isUnbundled = areModulesWanted({ execArgv: [], env: { ...process.env, ...env } });
  const entryOf = (app: string): string => {
    const launcher = join(repoRoot, 'apps', app, 'bundle', 'main.js');
    // `nx build` compiles a service without bundling it.
    return !isUnbundled && existsSync(launcher) ? launcher : join(repoRoot, 'apps', app, 'dist', 'main.js');
  };
  const commonEnv = (name: string, nodeId: string, port: number): Record<string, string> => ({
    ...withoutSettingsFiles,
    NODE_ID: nodeId,
    HOST: hosts.internal,
    PORT: String(port),
    DATA_DIR: join(dataDir, name),
    CLUSTER_SECRET_FILE: clusterSecretFile(dataDir),
  });

  const catalogSpec = ({ name, port }: CatalogPort): ServiceSpec => ({
    name,
    kind: 'catalog',
    nodeId: name,
    url: urlOf(port),
    internalUrl: urlOf(port),
    entry: entryOf('catalog'),
    dataDir: join(dataDir, name),
    env: {
      ...commonEnv(name, name, port),
      ...(catalogs > 1 && { MEMBERS: catalogMembersFor(name) }),
      TOYS_CSV: join(repoRoot, 'data', 'toys.csv'),
      ...env,
    },
  });
  const orders = ports.orders.map((port, offset): ServiceSpec => {
    const name = `order-${offset + 1}`;
    return {
      name,
      kind: 'order',
      nodeId: name,
      url: urlOf(port),
      internalUrl: urlOf(port),
      entry: entryOf('order'),
      dataDir: join(dataDir, name),
      env: { ...commonEnv(name, name, port), MEMBERS: membersFor(name), ...catalogEnvFor(name), ...env },
    };
  });
  const frontendSpec = ({ name, public: port, internal }: FrontendPorts, offset: number): ServiceSpec => {
    // The id under which the frontend subscribes to the catalog. It is unique, because each frontend is invalidated
    // separately.
    const nodeId = `frontend-${offset + 1}`;
    return {
      name,
      kind: 'frontend',
      nodeId,
      url: listenerUrl(hosts.public, port),
      internalUrl: urlOf(internal),
      entry: entryOf('frontend'),
      dataDir: join(dataDir, name),
      env: {
        ...commonEnv(name, nodeId, port),
        HOST: hosts.public,
        INTERNAL_HOST: hosts.internal,
        INTERNAL_PORT: String(internal),
        ...catalogEnvFor(name),
        MEMBERS: membersFor(name),
        CALLBACK_URL: urlFor('catalog', name, internal),
        ...env,
      },
    };
  };
  return [...ports.catalogs.map(catalogSpec), ...orders, ...ports.frontends.map(frontendSpec)];
}

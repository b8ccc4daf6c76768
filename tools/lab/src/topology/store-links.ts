import { LabError } from '../lab-error.js';
import { portBlock, type FrontendPorts, type StoreSize } from './port-block.js';

/** The connection from one process to another. With fault injection on, it goes through a proxy that can break it. */
export interface StoreLink {
  /** The process that opens the connections. */
  readonly from: string;
  readonly to: string;
  /** The port of the proxy, which only `from` uses. */
  readonly port: number;
  /** The real port of the called process (`to`), to which the proxy forwards. */
  readonly targetPort: number;
}

const firstOffset = 21;

/**
 * Returns a fault-injecting proxy link for every pair of processes in which one calls the other. Ports start at
 * `basePort` + 21: first for the default processes, then five for each additional frontend, then for additional
 * catalogs. All catalogs send cache invalidations to a frontend through one link, whose `from` is `catalog`.
 *
 * The ports are fixed instead of ephemeral, because a link that refuses connections closes its port, and must find it
 * free when it is healed.
 */
export function storeLinks(basePort: number, size: StoreSize = {}): readonly StoreLink[] {
  const ports = portBlock(basePort, size);
  const [firstFrontend, ...furtherFrontends] = ports.frontends;
  const orders = ports.orders.map((port, offset) => ({ name: `order-${offset + 1}`, port }));
  const catalog = { name: 'catalog', port: ports.catalog };
  const furtherCatalogs = ports.catalogs.slice(1);
  const callsOf = ({ name }: FrontendPorts) => [catalog, ...orders].map((to) => ({ from: name, to }));
  // The catalog sends its cache invalidations (DELETE requests) to a frontend's internal listener.
  const invalidationsOf = ({ name, internal }: FrontendPorts) => ({ from: 'catalog', to: { name, port: internal } });
  const called = [
    ...callsOf(firstFrontend),
    ...orders.flatMap(({ name }) =>
      [catalog, ...orders.filter((peer) => peer.name !== name)].map((to) => ({ from: name, to })),
    ),
    invalidationsOf(firstFrontend),
    ...furtherFrontends.flatMap((frontend) => [...callsOf(frontend), invalidationsOf(frontend)]),
    ...furtherCatalogs.flatMap((to) =>
      [...ports.frontends, ...orders, ...ports.catalogs.filter((peer) => peer !== to)].map(({ name }) => ({
        from: name,
        to,
      })),
    ),
    ...furtherCatalogs.map(({ name }) => ({ from: name, to: catalog })),
  ];
  const highestOffset = firstOffset + called.length - 1;
  if (basePort + highestOffset > 65_535) {
    throw new LabError(
      'invalid-command',
      `With --faults, --port must be at most ${65_535 - highestOffset}, not ${basePort}: the links between the processes use up to port P+${highestOffset}.`,
    );
  }
  return called.map(({ from, to }, offset) => ({
    from,
    to: to.name,
    port: basePort + firstOffset + offset,
    targetPort: to.port,
  }));
}

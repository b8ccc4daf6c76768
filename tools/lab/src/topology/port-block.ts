import { LabError } from '../lab-error.js';

export interface FrontendPorts {
  /** The process name: `frontend` for the first frontend process, then `frontend-2` and so on. */
  readonly name: string;
  readonly public: number;
  readonly internal: number;
}

export interface CatalogPort {
  /** The process name: `catalog` for the first catalog process, then `catalog-2` and so on. */
  readonly name: string;
  readonly port: number;
}

/** The ports of one store, all derived from its base port P. */
export interface PortBlock {
  /** Each frontend has two ports. With base port P, the first uses P and P+1, and the others start at P+3. */
  readonly frontends: readonly [FrontendPorts, ...FrontendPorts[]];
  readonly catalog: number;
  /** All catalog processes. The first listens on base port + 2, and the others on base port + 14, + 15 and so on. */
  readonly catalogs: readonly CatalogPort[];
  readonly orders: readonly [number, number, number];
}

/** A sixth frontend's ports would collide with those of the order replicas. */
const frontendsMax = 5;
/** The port range has room for more catalog processes, but more replicas would only make the catalog slower. */
const catalogsMax = 5;
const highestOffsetOf = (catalogs: number): number => 12 + catalogs;

export interface StoreSize {
  /** The number of frontends. Default 1. */
  readonly frontends?: number;
  /** The number of catalog service processes. Default 1. */
  readonly catalogs?: number;
}

/**
 * Returns the ports of the store whose first frontend listens on `basePort`. Throws if a port would be outside 1–65535,
 * or if the number of frontends or catalogs is out of range.
 */
export function portBlock(basePort: number, { frontends = 1, catalogs = 1 }: StoreSize = {}): PortBlock {
  if (!Number.isInteger(catalogs) || catalogs < 1 || catalogs > catalogsMax)
    throw new LabError(
      'invalid-command',
      `--catalogs must be a whole number from 1 to ${catalogsMax}, not ${catalogs}.`,
    );
  const highestOffset = highestOffsetOf(catalogs);
  const highest = 65_535 - highestOffset;
  if (!Number.isInteger(basePort) || basePort < 1 || basePort > highest) {
    throw new LabError(
      'invalid-command',
      `--port must be a whole number from 1 to ${highest}, not ${basePort}: the store uses up to port P+${highestOffset}.`,
    );
  }
  if (!Number.isInteger(frontends) || frontends < 1 || frontends > frontendsMax) {
    throw new LabError(
      'invalid-command',
      `--frontends must be a whole number from 1 to ${frontendsMax}, not ${frontends}.`,
    );
  }
  const further = Array.from({ length: frontends - 1 }, (_, offset): FrontendPorts => {
    const number = offset + 2;
    return { name: `frontend-${number}`, public: basePort + 2 * number - 1, internal: basePort + 2 * number };
  });
  return {
    frontends: [{ name: 'frontend', public: basePort, internal: basePort + 1 }, ...further],
    catalog: basePort + 2,
    catalogs: Array.from({ length: catalogs }, (_, offset) =>
      offset === 0
        ? { name: 'catalog', port: basePort + 2 }
        : { name: `catalog-${offset + 1}`, port: basePort + 13 + offset },
    ),
    orders: [basePort + 11, basePort + 12, basePort + 13],
  };
}

/** Lists each port with the process that listens on it, and whether it is public or internal. */
export function portOwners(
  block: PortBlock,
): readonly { port: number; owner: string; listener: 'public' | 'internal' }[] {
  return [
    ...block.frontends.flatMap(({ name, ...ports }) => [
      { port: ports.public, owner: name, listener: 'public' as const },
      { port: ports.internal, owner: `the internal listener of ${name}`, listener: 'internal' as const },
    ]),
    ...block.catalogs.map(({ name, port }) => ({
      port,
      owner: name === 'catalog' ? 'the catalog' : name,
      listener: 'internal' as const,
    })),
    ...block.orders.map((port, offset) => ({
      port,
      owner: `order-${offset + 1}`,
      listener: 'internal' as const,
    })),
  ];
}

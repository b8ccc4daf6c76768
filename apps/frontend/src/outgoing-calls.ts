import { type CallAuthenticator, LeaderDirectory } from '@quorumkit/leader';
import { CatalogClient, type HttpTransport, type TransportOptions, UndiciTransport } from '@toystore/contracts';
import { CatalogGroupTransport } from '@toystore/domain/catalog';
import type { JsonLogger, MemberSetting } from '@toystore/service';
import type { FrontendConfig } from './frontend-config.js';
import { traceTo } from './nomination/directory-trace.js';
import { CoarseClock } from './orders/coarse-clock.js';
import { DirectoryOrderGroup } from './orders/directory-order-group.js';
import { CatalogReader } from './products/catalog-reader.js';
import { listTransportTo } from './products/list-transport.js';

const catalogConnections = 32;
const connectionsPerReplica = 64;
/**
 * After this time without an answer the leader is asked whether it still leads, which it has 250 ms to say. A paused
 * leader is noticed by its peers within 1 s; one that leads on is busy, and the order is waited for.
 */
const orderAttemptTimeoutMs = 750;
/**
 * Where there are several catalogs, how often the one that leads is asked whether it still does: the cache's lease moves
 * with it, also while nobody asks for products.
 */
const catalogHeartbeatMs = 500;
/** A question about a product that takes longer makes the frontend ask who leads the catalogs. */
const catalogAttemptTimeoutMs = 250;
/** A list waits for two of these at most, and must be answered within 2 s. */
const catalogDeadlineMs = 900;

/** The processes that the frontend calls, each over connections of its own. */
export interface OutgoingCalls {
  readonly catalog: CatalogReader;
  readonly directory: LeaderDirectory;
  /** The group that owns the stock, for those who want to know how it is. */
  readonly catalogGroup: Pick<LeaderDirectory, 'survey'>;
  /** Where leases come from: the only catalog, or the one that leads as far as is known. */
  readonly catalogAddress: () => { readonly url: string; readonly receiver: string };
  readonly orderGroup: DirectoryOrderGroup;
  /** Ends the connections to the catalog and the replicas; the directory ends its own. */
  close(): Promise<void>;
}

export function outgoingCalls(
  { catalogMembers, members, nodeId }: Pick<FrontendConfig, 'catalogMembers' | 'members' | 'nodeId'>,
  { auth, logger }: { readonly auth: CallAuthenticator; readonly logger: JsonLogger },
): OutgoingCalls {
  const sign = auth.sign;
  const hasStandBys = catalogMembers.length > 1;
  const catalogGroup = new LeaderDirectory({
    group: 'catalog',
    members: catalogMembers,
    auth,
    heartbeatIntervalMs: hasStandBys ? catalogHeartbeatMs : 0,
    attemptTimeoutMs: catalogAttemptTimeoutMs,
    trace: traceTo(logger, 'catalog'),
  });
  const [firstCatalog] = catalogMembers as readonly [MemberSetting, ...MemberSetting[]];
  let leadingCatalog: { readonly id: string; readonly url: string } = firstCatalog;
  // While none is known, the last one may only have been slow.
  catalogGroup.leader$().subscribe((leader) => (leadingCatalog = leader ?? leadingCatalog));
  // A catalog alone is called, and never searched for.
  if (hasStandBys) catalogGroup.start();
  const wayToCatalog = (connect: (peer: TransportOptions) => HttpTransport): HttpTransport => {
    const connectTo = ({ id, url }: { readonly id: string; readonly url: string }): HttpTransport =>
      connect({ baseUrl: url, receiver: id, sign });
    return hasStandBys
      ? new CatalogGroupTransport({ directory: catalogGroup, connect: connectTo })
      : connectTo(firstCatalog);
  };
  const productTransport = wayToCatalog((peer) => new UndiciTransport({ ...peer, connections: catalogConnections }));
  const listTransport = wayToCatalog(listTransportTo);
  const products = new CatalogClient(productTransport);
  const lists = new CatalogClient(listTransport);
  const directory = new LeaderDirectory(
    {
      group: 'orders',
      members,
      auth,
      // The heartbeat is Nest's scheduler's.
      heartbeatIntervalMs: 0,
      attemptTimeoutMs: orderAttemptTimeoutMs,
      trace: traceTo(logger),
    },
    { clock: new CoarseClock() },
  );
  const orderGroup = new DirectoryOrderGroup(directory, {
    sign,
    connectionsPerReplica,
    streams: auth.deriveKey && { self: nodeId, deriveKey: auth.deriveKey },
  });
  return {
    catalog: new CatalogReader(
      {
        getProduct: (name, options) => products.getProduct(name, options),
        listProducts: (options) => lists.listProducts(options),
      },
      { deadlineMs: catalogDeadlineMs },
    ),
    directory,
    catalogGroup,
    catalogAddress: () => ({ url: leadingCatalog.url, receiver: leadingCatalog.id }),
    orderGroup,
    close: async () => {
      await Promise.all([orderGroup.close(), catalogGroup.close(), productTransport.close(), listTransport.close()]);
    },
  };
}

import { type CallAuthenticator, LeaderDirectory } from '@quorumkit/leader';
import { catalogRoutes, type HttpTransport, UndiciTransport } from '@toystore/contracts';
import { CatalogGroupTransport } from '@toystore/domain/catalog';
import { StreamTransport } from '@toystore/domain/streams';
import type { MemberSetting } from '@toystore/service';

/** Calls that sell: each order waits for one. */
export const sellingRoutes: readonly string[] = [catalogRoutes.debits, catalogRoutes.sales];

/** One batch of orders is in flight at a time; the others are for probes and for calls that hang. */
const connections = 4;

/** A sale that takes longer may be waiting for a silent cache, or for a catalog that is gone: the group is asked. */
const attemptTimeoutMs = 500;

/** This process, as the catalogs know it. */
interface Caller extends Required<Pick<CallAuthenticator, 'sign' | 'deriveKey'>> {
  readonly self: string;
}

/** The way to the only catalog, or to whichever of several leads. */
export function wayToCatalog(catalogs: readonly MemberSetting[], auth: Caller): HttpTransport {
  const { sign, self, deriveKey } = auth;
  const connect = ({ id, url }: { readonly id: string; readonly url: string }): HttpTransport =>
    new StreamTransport({
      baseUrl: url,
      receiver: id,
      self,
      deriveKey,
      sendsAtOnce: true,
      takes: ({ method, path }) => method === 'POST' && sellingRoutes.includes(path),
      http: new UndiciTransport({ baseUrl: url, receiver: id, sign, connections }),
    });
  const [first] = catalogs;
  if (first !== undefined && catalogs.length === 1) return connect(first);
  // No heartbeat: only the leader of the orders calls the catalog, and each of its calls shows how that is.
  const directory = new LeaderDirectory({
    group: 'catalog',
    members: catalogs,
    auth,
    heartbeatIntervalMs: 0,
    attemptTimeoutMs,
  });
  const transport = new CatalogGroupTransport({ directory, connect });
  return {
    request: (call) => transport.request(call),
    close: async () => {
      await directory.close();
      await transport.close();
    },
  };
}

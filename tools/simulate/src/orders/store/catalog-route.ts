import type { HttpResponse, HttpCall } from '@quorumkit/cache/internal/testing';
import type { HttpTransport, TransportResponse, TransportCall } from '@toystore/contracts';
import { GroupConnection, leaderTransport } from '@toystore/cluster';
import { type Call, sendCall } from '../network/calls.js';
import type { VirtualProcess } from '../../world/virtual-process.js';
import type { Catalog } from './catalog.js';
import { type FoundGroup, groupDirectory } from './group-directory.js';
import type { Store } from './store.js';

/** The response of a catalog that is not the leader (HTTP 421). */
export const misdirected = { kind: 'misdirected' } as const;
export type Misdirected = typeof misdirected;

/** A call to the catalog whose response is passed as a value, without serialization. */
export interface CatalogRequest<T> extends Pick<Call<T>, 'what' | 'summary' | 'deadlineMs' | 'signal'> {
  readonly serve: (catalog: Catalog) => T | Misdirected | Promise<T | Misdirected>;
}

type RoutedCall = TransportCall & Pick<CatalogRequest<unknown>, 'serve'>;
type RoutedResponse = TransportResponse & { readonly value: unknown };

/**
 * Connects one simulated process to the catalog service. If the catalog has several replicas, it finds their leader
 * with the production transport code.
 */
export class CatalogRoute {
  private readonly group: GroupConnection<HttpTransport> | undefined;
  private readonly transport: HttpTransport | undefined;

  constructor(
    private readonly store: Store,
    private readonly from: VirtualProcess,
    times: Pick<FoundGroup, 'heartbeatIntervalMs' | 'attemptTimeoutMs'>,
  ) {
    if (!store.hasStandbys) return;
    const directory = groupDirectory(store, from, {
      group: 'catalog',
      members: store.catalogMembers,
      find: (id) => store.catalogNamed(id),
      ...times,
    });
    this.group = new GroupConnection(directory, ({ id }) => {
      const transport: HttpTransport = {
        request: (call) => this.request(id, call as RoutedCall),
        close: () => Promise.resolve(),
      };
      return { transport, client: transport };
    });
    this.transport = leaderTransport(this.group);
  }

  start(): void {
    this.group?.directory.start();
  }

  async send<T>(request: CatalogRequest<T>): Promise<T> {
    const { store, from, transport } = this;
    const { what, summary, deadlineMs, signal, serve } = request;
    if (transport === undefined) {
      const { catalog } = store;
      const call = { from, to: catalog.process, what, summary, deadlineMs, signal, serve: () => serve(catalog) };
      return (await sendCall(store.network, call)) as T;
    }
    const [method, path] = what.split(' ') as [TransportCall['method'], string];
    const call: RoutedCall = { method, path, deadlineMs, serve, ...(signal && { signal }) };
    return ((await transport.request(call)) as RoutedResponse).value as T;
  }

  /** Sends a cache's lease request to the last known catalog leader, even if it has since been deposed. */
  callLeading(call: HttpCall): Promise<HttpResponse> {
    const { store, from, group } = this;
    const catalog = store.catalogNamed(group?.lastLeader.id ?? 'catalog');
    return sendCall(store.network, {
      from,
      to: catalog.process,
      what: `${call.method} ${call.path}`,
      deadlineMs: call.timeoutMs,
      serve: () => catalog.subscribers(call),
    });
  }

  private async request(id: string, { method, path, deadlineMs, signal, serve }: RoutedCall): Promise<RoutedResponse> {
    const catalog = this.store.catalogNamed(id);
    const value = await sendCall(this.store.network, {
      from: this.from,
      to: catalog.process,
      what: `${method} ${path}`,
      deadlineMs,
      signal,
      serve: () => serve(catalog),
    });
    return { status: value === misdirected ? 421 : 200, headers: {}, body: Buffer.alloc(0), value };
  }
}

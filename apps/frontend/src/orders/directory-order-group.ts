import type { Leader, LeaderDirectory } from '@quorumkit/leader';
import { type CallSigner, type HttpTransport, OrderClient, orderRoutes, UndiciTransport } from '@toystore/contracts';
import type { OrderGroup, OrderReplica } from '@toystore/domain/frontend';
import { StreamTransport, type StreamTransportOptions } from '@toystore/domain/streams';

export interface DirectoryOrderGroupOptions {
  readonly sign: CallSigner;
  /** This process, on streams to the replicas. Left out: it calls by HTTP alone. */
  readonly streams?: Pick<StreamTransportOptions, 'self' | 'deriveKey'> | undefined;
  /** Most connections to one replica; orders beyond them wait for one, within their deadline. */
  readonly connectionsPerReplica: number;
}

interface Connected {
  readonly url: string;
  readonly transport: HttpTransport;
  readonly replica: OrderReplica;
}

/** Queries are rare, and large. */
const isOrder: StreamTransportOptions['takes'] = ({ method, path }) => method === 'POST' && path === orderRoutes.orders;

/** More than a group has voters (15), so that every possible leader stays connected. */
const replicasMax = 16;

/**
 * The order replicas, over kept-alive connections of their own: an invalidation never waits behind an order. Who they
 * are is the directory's knowledge: a replica may lead that joined the group while this process was running.
 */
export class DirectoryOrderGroup implements OrderGroup {
  readonly call: OrderGroup['call'];
  /** By id; the one that was asked least recently comes first. */
  private readonly connected = new Map<string, Connected>();

  constructor(
    private readonly directory: Pick<LeaderDirectory, 'call' | 'members'>,
    private readonly options: DirectoryOrderGroupOptions,
  ) {
    this.call = directory.call.bind(directory);
  }

  urlOf(id: string): string | undefined {
    return this.directory.members().find((member) => member.id === id)?.url;
  }

  async close(): Promise<void> {
    await Promise.all([...this.connected.values()].map(({ transport }) => transport.close()));
  }

  replica({ id, url }: Leader): OrderReplica {
    const existing = this.connected.get(id);
    this.connected.delete(id);
    if (existing !== undefined && existing.url !== url) void existing.transport.close();
    const connected = existing?.url === url ? existing : this.newConnection(id, url);
    this.connected.set(id, connected);
    for (const [oldest, { transport }] of this.connected) {
      if (this.connected.size <= replicasMax) break;
      this.connected.delete(oldest);
      void transport.close();
    }
    return connected.replica;
  }

  private newConnection(id: string, url: string): Connected {
    const { sign, connectionsPerReplica, streams } = this.options;
    const http = new UndiciTransport({ baseUrl: url, receiver: id, sign, connections: connectionsPerReplica });
    const transport = streams
      ? new StreamTransport({ ...streams, baseUrl: url, receiver: id, takes: isOrder, http })
      : http;
    return { url, transport, replica: new OrderClient(transport, id) };
  }
}

import { Injectable, type OnApplicationShutdown } from '@nestjs/common';
import { type Leader, LeaderDirectory } from '@quorumkit/leader';
import { PeerConnections } from '@toystore/cluster';
import { type HttpTransport, OrderClient, orderRoutes, type TransportCall } from '@toystore/contracts';
import type { OrderGroup } from '@toystore/domain/frontend';

interface Connected {
  readonly url: string;
  readonly transport: HttpTransport;
  readonly replica: OrderClient;
}

/** Orders are sent over a persistent stream, and reads below `/orders/` over another. Lists are large, and use HTTP. */
const stream = {
  takes: ({ method, path }: Pick<TransportCall, 'method' | 'path'>) => method === 'POST' && path === orderRoutes.orders,
};

const streamedReads = `${orderRoutes.orders}/`;
const connections = 64;

/**
 * The maximum number of connected replicas. It exceeds the maximum number of voters (15), so that every possible leader
 * stays connected.
 */
const replicasMax = 16;

/**
 * The clients for the order replicas. They have dedicated keep-alive connections, so that a cache invalidation never
 * waits behind an order. The addresses come from `LeaderDirectory`, which tracks the current members, rather than from
 * the configuration, because the leader may have joined the group after this process started.
 */
@Injectable()
export class OrderGroupClient implements OrderGroup, OnApplicationShutdown {
  readonly call: OrderGroup['call'];
  /** The connections by replica id, least recently used first. */
  private readonly connected = new Map<string, Connected>();

  constructor(
    private readonly directory: LeaderDirectory,
    private readonly peers: PeerConnections,
  ) {
    this.call = directory.call.bind(directory);
  }

  urlOf(id: string): string | undefined {
    return this.directory.members().find((member) => member.id === id)?.url;
  }

  async onApplicationShutdown(): Promise<void> {
    await Promise.all([...this.connected.values()].map(({ transport }) => transport.close()));
  }

  replica({ id, url }: Leader): OrderClient {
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
    const transport = this.peers.open({ id, url }, { connections, stream, streamedReads });
    return { url, transport, replica: new OrderClient(transport, id) };
  }
}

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
 * The clients for the order replicas, each with its own keep-alive connections. The addresses come from
 * `LeaderDirectory`, which tracks the current members, rather than from the configuration, because the leader may have
 * joined the group after this process started.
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

  /** Returns the client for a replica, and connects to it if it is new or its address has changed. */
  replica({ id, url }: Leader): OrderClient {
    const existing = this.connected.get(id);
    if (existing !== undefined && existing.url !== url) void existing.transport.close();
    const connected = existing?.url === url ? existing : this.newConnection(id, url);
    // A `Map` keeps insertion order, so inserting the entry again marks it as the most recently used.
    this.connected.delete(id);
    this.connected.set(id, connected);
    this.closeLeastRecentlyUsed();
    return connected.replica;
  }

  private closeLeastRecentlyUsed(): void {
    for (const [id, { transport }] of this.connected) {
      if (this.connected.size <= replicasMax) return;
      this.connected.delete(id);
      void transport.close();
    }
  }

  private newConnection(id: string, url: string): Connected {
    const transport = this.peers.open({ id, url }, { connections, stream, streamedReads });
    return { url, transport, replica: new OrderClient(transport, id) };
  }
}

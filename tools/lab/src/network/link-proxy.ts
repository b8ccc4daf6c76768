import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { messageOf } from '../lab-error.js';
import type { StoreLink } from '../topology/store-links.js';
import { LinkConnection } from './link-connection.js';
import type { LinkCondition } from './link-table.js';
import type { TargetPort } from './target-port.js';

const host = '127.0.0.1';
/** The maximum number of connections of a link. It exceeds what a process's pools and retries ever open to one peer. */
const connectionsMax = 1024;
const listenRetryMs = 500;

/**
 * A TCP proxy for the calls from one process to another. It forwards bytes unchanged. Signed calls stay valid, because
 * signatures cover ids and paths but not ports.
 */
export class LinkProxy {
  readonly link: StoreLink;
  private readonly target: TargetPort;
  private readonly onError: (message: string) => void;
  private readonly connections = new Set<LinkConnection>();
  private condition: LinkCondition = { refused: false, forwardHeld: false, backHeld: false };
  private server: Server | undefined;
  private retry: NodeJS.Timeout | undefined;
  private closed = false;
  /** Whether a failure was reported since the port was last opened. */
  private hasReported = false;
  /** Serializes the opening and closing of the port, because opening is asynchronous. */
  private settled: Promise<void> = Promise.resolve();

  constructor(link: StoreLink, options: { target: TargetPort; onError: (message: string) => void }) {
    this.link = link;
    this.target = options.target;
    this.onError = options.onError;
    this.target.onChange(() => void this.openOrShut());
  }

  /** The number of proxied connections, including those that a simulated partition is stalling. */
  get connectionCount(): number {
    return this.connections.size;
  }

  /** Resolves when the fault is in effect for all current and future connections. */
  async apply(condition: LinkCondition): Promise<void> {
    this.condition = condition;
    for (const connection of [...this.connections]) connection.apply(condition);
    await this.openOrShut();
  }

  async close(): Promise<void> {
    this.closed = true;
    clearTimeout(this.retry);
    for (const connection of [...this.connections]) connection.reset();
    await this.openOrShut();
  }

  /**
   * Whether the proxy's port should be open. Connections to a dead process are refused, except during a partition, when
   * the caller must not even learn that it is dead.
   */
  private get accepts(): boolean {
    const { refused, forwardHeld, backHeld } = this.condition;
    return !this.closed && !refused && (this.target.listens || forwardHeld || backHeld);
  }

  private openOrShut(): Promise<void> {
    this.settled = this.settled.then(async () => {
      if (this.accepts && this.server === undefined) await this.listen();
      if (!this.accepts) {
        this.server?.close();
        this.server = undefined;
      }
    });
    return this.settled;
  }

  private async listen(): Promise<void> {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => this.accept(client));
    server.maxConnections = connectionsMax;
    try {
      await once(server.listen({ port: this.link.port, host, exclusive: true }), 'listening');
      // A server keeps listening after it has failed to accept a connection, for example for lack of descriptors.
      server.on('error', (error) => this.report(`could not accept a connection (${messageOf(error)}).`));
      this.server = server;
      this.hasReported = false;
    } catch (error) {
      this.report(
        `cannot be opened (${messageOf(error)}). Connections from ${this.link.from} are refused until it opens. Retrying.`,
      );
      clearTimeout(this.retry);
      if (!this.closed) this.retry = setTimeout(() => void this.openOrShut(), listenRetryMs);
    }
  }

  private report(failure: string): void {
    if (this.hasReported) return;
    this.hasReported = true;
    const { from, to, port } = this.link;
    this.onError(`Port ${port}, where ${from} reaches ${to}, ${failure}`);
  }

  private accept(client: Socket): void {
    if (this.closed || this.condition.refused) {
      client.resetAndDestroy();
      return;
    }
    const connection: LinkConnection = new LinkConnection(client, {
      condition: this.condition,
      dial: () => this.dial(),
      onClosed: () => void this.connections.delete(connection),
    });
    this.connections.add(connection);
  }

  private dial(): Socket {
    const socket = connect({ port: this.target.port, host, allowHalfOpen: true, noDelay: true });
    socket.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED') this.target.markClosed();
    });
    return socket;
  }
}

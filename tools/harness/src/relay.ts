import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';

const host = '127.0.0.1';

export interface RelayedConnection {
  readonly caller: Socket;
  readonly target: Socket;
}

export interface RelayOptions {
  /** The port to listen on. By default, it is any free one. */
  readonly port?: number;
  /** Returns the delay to add to a round trip, half of it in each direction. */
  readonly roundTripMs?: () => number;
  /** Whether a new connection costs one more round trip, as TCP's handshake does. */
  readonly delaysHandshake?: boolean;
  /** The bandwidth of each connection, in each direction. */
  readonly bytesPerSecond?: number;
  readonly onConnection?: (connection: RelayedConnection) => void;
}

/** A TCP relay between two ports of 127.0.0.1 that can delay, hold back and break its connections. */
export class Relay {
  /** Returns the delay to add to a round trip. A change also applies to open connections. */
  roundTripMs: () => number;
  /** While it is true, new connections are closed at once. */
  isCut = false;
  readonly port: number;
  private readonly open = new Set<RelayedConnection>();
  private isPartitioned: (connection: RelayedConnection) => boolean = () => false;

  private constructor(
    private readonly server: Server,
    /** Where new connections lead. While it is `undefined`, they are closed at once. */
    public targetPort: number | undefined,
    private readonly options: RelayOptions,
  ) {
    this.roundTripMs = options.roundTripMs ?? (() => 0);
    this.port = (server.address() as AddressInfo).port;
    server.on('connection', (caller) => this.accept(caller));
  }

  static async to(targetPort: number | undefined, options: RelayOptions = {}): Promise<Relay> {
    const server = createServer({ noDelay: true });
    await once(server.listen(options.port ?? 0, host), 'listening');
    return new Relay(server, targetPort, options);
  }

  /** Starts a relay to the port of `url`, and also returns the URL that leads through it. */
  static async before(url: string, options?: RelayOptions): Promise<{ readonly relay: Relay; readonly url: string }> {
    const { port } = new URL(url);
    const relay = await Relay.to(Number(port), options);
    return { relay, url: url.replace(`:${port}`, `:${relay.port}`) };
  }

  get connections(): readonly RelayedConnection[] {
    return [...this.open];
  }

  /**
   * Holds back bytes without closing connections.
   *
   * @param isPartitioned selects the connections; evaluated once for each open connection and each later one
   */
  partition(isPartitioned: (connection: RelayedConnection) => boolean = () => true): void {
    this.isPartitioned = isPartitioned;
    for (const connection of this.open) this.regulate(connection);
  }

  heal(): void {
    this.partition(() => false);
  }

  /** Breaks the open connections, and later ones until `isCut` is reset. */
  cut(): void {
    this.isCut = true;
    for (const { caller, target } of this.open) for (const socket of [caller, target]) socket.destroy();
  }

  close(): void {
    this.server.close();
    this.cut();
  }

  private accept(caller: Socket): void {
    if (this.isCut || this.targetPort === undefined) return void caller.destroy();
    const target = connect({ port: this.targetPort, host, noDelay: true });
    const connection = { caller, target };
    this.open.add(connection);
    for (const socket of [caller, target]) {
      socket.on('error', () => socket.destroy());
      socket.on('close', () => caller.destroyed && target.destroyed && this.open.delete(connection));
    }
    this.forward(caller, target, this.options.delaysHandshake ? performance.now() + this.roundTripMs() : 0);
    this.forward(target, caller, 0);
    this.regulate(connection);
    this.options.onConnection?.(connection);
  }

  /** @param freeAt when this direction can begin to send */
  private forward(source: Socket, sink: Socket, freeAt: number): void {
    let queue: Promise<void> | undefined;
    const inOrder = (bytes: number, pass: () => void): void => {
      const now = performance.now();
      const sentAt = Math.max(now, freeAt);
      freeAt = sentAt + (1000 * bytes) / (this.options.bytesPerSecond ?? Infinity);
      const delayMs = sentAt - now + this.roundTripMs() / 2;
      if (queue === undefined && delayMs === 0) pass();
      else queue = Promise.all([queue, delayMs > 0 && sleep(delayMs)]).then(pass);
    };
    source.on('data', (bytes: Buffer) => inOrder(bytes.length, () => sink.write(bytes)));
    source.on('close', () => inOrder(0, () => sink.destroySoon()));
  }

  private regulate(connection: RelayedConnection): void {
    const action = this.isPartitioned(connection) ? 'pause' : 'resume';
    for (const socket of [connection.caller, connection.target]) socket[action]();
  }
}

import type { Socket } from 'node:net';
import type { LinkCondition } from './link-table.js';

/**
 * How much the proxy buffers from a client whose connection attempt is held back by a partition. Beyond that, TCP
 * backpressure blocks the client.
 */
export const earlyBytesMax = 64 * 1024;

/**
 * Resets a socket, or closes it where Node.js cannot reset it. While a socket connects, the reset would wait for a
 * connection that may never come. While it shuts down, the reset would fail with `EINVAL` and leak the handle, and the
 * process would then spin instead of exiting.
 */
function resetSocket(socket: Socket): void {
  const isShuttingDown = socket.writableEnded && socket.writableLength === 0 && !socket.writableFinished;
  if (socket.connecting || isShuttingDown) socket.destroy();
  else socket.resetAndDestroy();
}

/**
 * One direction of a proxied connection. During a partition, it stops reading. At most one stream buffer stays in the
 * proxy, and the rest waits in the kernel's socket buffers and then in the sender, as in a real partition.
 *
 * When the partition heals, everything arrives late and in order, as it would through TCP retransmission. Resetting the
 * connection instead would spare the processes the hardest part of a partition: requests that arrive after their
 * callers have given up.
 */
class Flow {
  private held = false;
  private resetHeld = false;
  private discarded = false;

  constructor(
    private readonly source: Socket,
    private readonly sink: Socket,
  ) {
    source.on('error', () => {
      if (this.held) this.resetHeld = true;
      else resetSocket(sink);
    });
    // The sink has closed, but the source must still be drained so that its end is noticed.
    sink.once('close', () => {
      if (!this.held) source.resume();
    });
    this.run();
  }

  hold(): void {
    if (this.held || this.discarded) return;
    this.held = true;
    this.source.unpipe(this.sink);
    this.source.pause();
  }

  release(): void {
    if (!this.held) return;
    this.held = false;
    if (this.resetHeld) resetSocket(this.sink);
    else this.run();
  }

  /** Discards everything that the source sends from now on. */
  discard(): void {
    this.discarded = true;
    this.held = false;
    this.source.unpipe(this.sink);
    this.source.resume();
  }

  private run(): void {
    if (this.sink.destroyed) this.source.resume();
    else this.source.pipe(this.sink);
  }
}

/** A connection between two processes, through the fault-injecting proxy. Both sockets use `allowHalfOpen`. */
export class LinkConnection {
  private condition: LinkCondition;
  private early: Buffer[] = [];
  private earlyBytes = 0;
  private target: Socket | undefined;
  private forward: Flow | undefined;
  private back: Flow | undefined;
  private hungUp = false;

  constructor(
    private readonly client: Socket,
    private readonly options: { condition: LinkCondition; dial: () => Socket; onClosed: () => void },
  ) {
    this.condition = options.condition;
    client.once('close', () => this.markClosed());
    if (this.condition.forwardHeld) this.wait();
    else this.open();
  }

  apply(condition: LinkCondition): void {
    this.condition = condition;
    if (condition.refused) this.reset();
    else if (this.target !== undefined) this.holdOrRelease();
    else if (!condition.forwardHeld && !this.client.destroyed) this.open();
  }

  /** Resets both ends of the connection. A connection to the target that is not established yet is aborted. */
  reset(): void {
    resetSocket(this.client);
    if (this.target !== undefined) resetSocket(this.target);
  }

  /**
   * Holds the connection attempt in the proxy during a partition. If the client gives up in the meantime, the attempt
   * never reaches the target.
   */
  private wait(): void {
    this.client.on('data', this.keepEarly).on('end', this.giveUp).on('error', this.giveUp);
  }

  private readonly giveUp = (): void => void this.client.destroy();

  private readonly keepEarly = (bytes: Buffer): void => {
    this.early.push(bytes);
    this.earlyBytes += bytes.length;
    if (this.earlyBytes >= earlyBytesMax) this.client.pause();
  };

  private open(): void {
    this.client.off('data', this.keepEarly).off('end', this.giveUp).off('error', this.giveUp);
    const target = this.options.dial();
    this.target = target;
    target.once('close', () => this.markClosed());
    for (const bytes of this.early) target.write(bytes);
    this.early = [];
    this.forward = new Flow(this.client, target);
    this.back = new Flow(target, this.client);
    this.client.once('end', () => {
      this.hungUp = true;
      this.holdOrRelease();
    });
    this.holdOrRelease();
  }

  private holdOrRelease(): void {
    if (this.condition.forwardHeld) this.forward?.hold();
    else this.forward?.release();
    if (this.condition.backHeld) {
      this.back?.hold();
      // The shop's processes never half-close, so a client that has ended its side expects no response. Close its
      // socket now, or each retry during the partition would leak a connection.
      if (this.hungUp) {
        this.back?.discard();
        this.client.destroy();
      }
    } else this.back?.release();
  }

  private markClosed(): void {
    if (this.client.destroyed && this.target?.destroyed !== false) this.options.onClosed();
  }
}

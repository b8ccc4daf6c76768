import { connect } from 'node:net';

const host = '127.0.0.1';
const pollMs = 100;

/**
 * Tracks whether a process listens on a port, so that the proxies in front of it can open and close their own ports
 * accordingly. A connection to a dead process must be refused, as it would be without a proxy, because failure
 * detectors rely on that.
 */
export class TargetPort {
  private isOpen = false;
  private closed = false;
  private timer: NodeJS.Timeout | undefined;
  private readonly observers: (() => void)[] = [];

  constructor(readonly port: number) {}

  get listens(): boolean {
    return this.isOpen;
  }

  onChange(observer: () => void): void {
    this.observers.push(observer);
  }

  /** Polls the port until a process listens on it. */
  watch(): void {
    if (this.closed) return;
    const probe = connect({ port: this.port, host });
    probe.once('connect', () => {
      probe.destroy();
      this.turn(true);
    });
    // Any error means that the connection was not accepted, so poll again.
    probe.once('error', () => {
      this.timer = setTimeout(() => this.watch(), pollMs);
    });
  }

  /** Records that a connection was refused, which means that the process no longer listens. */
  markClosed(): void {
    if (!this.isOpen) return;
    this.turn(false);
    this.watch();
  }

  close(): void {
    this.closed = true;
    clearTimeout(this.timer);
  }

  private turn(listens: boolean): void {
    if (this.closed) return;
    this.isOpen = listens;
    for (const observer of this.observers) observer();
  }
}

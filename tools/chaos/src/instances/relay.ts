import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** A TCP relay to a port on 127.0.0.1. While it is partitioned, it holds back bytes without closing connections. */
export class Relay {
  /** The delay that the relay adds to each round trip. */
  roundTripMs = 0;
  private readonly pairs = new Set<readonly [Socket, Socket]>();
  private readonly server = createServer({ noDelay: true }, (socket) => this.accept(socket));
  private isPartitioned: () => boolean = () => false;

  constructor(private readonly targetPort: number) {}

  async listen(port = 0): Promise<number> {
    await once(this.server.listen(port, '127.0.0.1'), 'listening');
    return (this.server.address() as AddressInfo).port;
  }

  /** @param isPartitioned whether to hold back traffic; evaluated for each open connection and each later one */
  partition(isPartitioned: () => boolean = () => true): void {
    this.isPartitioned = isPartitioned;
    for (const pair of this.pairs) this.regulate(pair);
  }

  heal(): void {
    this.partition(() => false);
  }

  close(): void {
    this.server.close();
    for (const socket of [...this.pairs].flat()) socket.destroy();
  }

  private accept(near: Socket): void {
    const far = connect({ port: this.targetPort, host: '127.0.0.1', noDelay: true });
    const pair = [near, far] as const;
    this.pairs.add(pair);
    for (const [from, to] of [pair, [far, near] as const]) {
      let last: Promise<unknown> | undefined;
      const inOrder = (pass: () => void): void => {
        if (last === undefined && this.roundTripMs === 0) pass();
        else last = Promise.all([last, sleep(this.roundTripMs / 2)]).then(pass);
      };
      from.on('data', (bytes) => inOrder(() => to.write(bytes)));
      from.on('error', () => to.destroy());
      from.on('close', () => {
        this.pairs.delete(pair);
        inOrder(() => to.destroySoon());
      });
    }
    this.regulate(pair);
  }

  private regulate(pair: readonly Socket[]): void {
    const action = this.isPartitioned() ? 'pause' : 'resume';
    for (const socket of pair) socket[action]();
  }
}

import { expect, it } from '@jest/globals';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasPostgres, startPostgres } from '../testing/server-process.js';
import { postgres } from './index.js';

/**
 * A proxy that forwards all traffic until it silently drops the existing connections. Neither side is notified, and no
 * more data passes on them.
 */
class ForgetfulFirewall {
  private known = new Set<Socket>();

  private constructor(
    private readonly server: ReturnType<typeof createServer>,
    readonly url: string,
  ) {}

  static async before(url: string): Promise<ForgetfulFirewall> {
    const target = Number(new URL(url).port);
    const server = createServer((caller) => {
      const callee = connect(target, '127.0.0.1');
      firewall.known.add(caller);
      for (const [from, to] of [
        [caller, callee],
        [callee, caller],
      ] as const) {
        from.on('data', (chunk) => firewall.known.has(caller) && to.write(chunk));
        from.on('error', () => undefined);
        from.on('close', () => to.destroy());
      }
      caller.on('close', () => firewall.known.delete(caller));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const firewall = new ForgetfulFirewall(
      server,
      url.replace(`${target}`, `${(server.address() as AddressInfo).port}`),
    );
    return firewall;
  }

  get connections(): number {
    return this.known.size;
  }

  forget(): void {
    this.known = new Set();
  }

  close(): void {
    this.server.close();
  }
}

(hasPostgres ? it : it.skip)(
  'a PostgreSQL log reconnects soon after a firewall has silently dropped its idle connections [needs a POSIX shell]',
  async () => {
    const server = await startPostgres();
    const firewall = await ForgetfulFirewall.before(server.url);
    const log = postgres(firewall.url).open('idle');
    await log.open();

    firewall.forget();

    const deadline = performance.now() + 45_000;
    while (firewall.connections < 2 && performance.now() < deadline) await sleep(10);
    expect(firewall.connections).toBe(2);
    expect(await log.append(1, 'genesis', 's1', Buffer.from('x'))).toBe('appended');
    await log.close();
    await server.dispose();
    firewall.close();
  },
);

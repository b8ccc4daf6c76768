import { expect, it } from '@jest/globals';
import { hasPostgres, Relay, startPostgres, until } from '@toystore/harness';
import { postgres } from './index.js';

(hasPostgres ? it : it.skip)(
  'a PostgreSQL log reconnects soon after a firewall has silently dropped its idle connections [needs a POSIX shell]',
  async () => {
    const server = await startPostgres();
    const { relay: firewall, url } = await Relay.before(server.url);
    const log = postgres(url, { callMs: 10_000 }).open('idle');
    await log.open();

    const forgotten = new Set(firewall.connections);
    firewall.partition((connection) => forgotten.has(connection));

    const fresh = () => firewall.connections.filter((connection) => !forgotten.has(connection));
    await until('two new connections', () => fresh().length >= 2, 45_000);
    expect(fresh()).toHaveLength(2);
    expect(await log.append(1, 'genesis', 's1', Buffer.from('x'))).toBe('appended');
    await log.close();
    await server.dispose();
    firewall.close();
  },
);

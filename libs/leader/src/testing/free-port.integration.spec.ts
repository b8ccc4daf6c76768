import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { describe, expect, it, jest } from '@jest/globals';
import { firstFreePort, freePort } from './free-port.js';

describe('a port returned by freePort()', () => {
  it('is outside the ephemeral range, and can be listened on', async () => {
    const port = await freePort();

    const server = createServer().listen(port, '127.0.0.1');
    await once(server, 'listening');
    server.close();

    expect(port).toBeLessThan(32_768);
  });

  it('is reserved even before a server listens on it, so that a separately loaded copy of freePort() cannot return it too', async () => {
    const port = await freePort();
    jest.resetModules();
    const other = await import('./free-port.js');

    expect(other.firstFreePort).not.toBe(firstFreePort);
    await expect(other.firstFreePort([port])).rejects.toThrow(`EADDRINUSE 127.0.0.1:${port}`);
  });

  it('is not a port on which a server is listening', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;

    const search = firstFreePort([port]).finally(() => server.close());

    await expect(search).rejects.toThrow('EADDRINUSE');
  });
});

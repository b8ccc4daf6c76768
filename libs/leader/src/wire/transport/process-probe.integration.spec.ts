import { type Server, createServer } from 'node:net';
import { describe, expect, it } from '@jest/globals';
import { probeProcess } from './process-probe.js';
import { listenOnLoopback } from '../../../test/loopback.js';

async function listen(
  onConnection: Parameters<typeof createServer>[1],
): Promise<{ readonly server: Server; readonly url: string }> {
  const server = createServer(onConnection);
  return { server, url: await listenOnLoopback(server) };
}

const longTimeout = { timeoutMs: 10_000, steadyMs: 20, attemptsMax: 3 };

describe('probeProcess, which opens a TCP connection to check whether a peer is running,', () => {
  it('reports a process as alive if it keeps the connection open', async () => {
    const { server, url } = await listen((socket) => socket.on('error', () => socket.destroy()));

    expect(await probeProcess(url, longTimeout)).toBe('alive');
    server.close();
  });

  it('reports a process as gone if the connection is refused', async () => {
    const { server, url } = await listen(() => undefined);
    await new Promise((resolve) => server.close(resolve));

    expect(await probeProcess(url, longTimeout)).toBe('gone');
  });

  it('treats repeatedly dropped connections as a sign that the process behind a proxy is gone', async () => {
    let accepted = 0;
    const { server, url } = await listen((socket) => {
      accepted++;
      socket.destroy();
    });

    expect(await probeProcess(url, { ...longTimeout, steadyMs: 5000 })).toBe('gone');
    expect(accepted).toBe(3);
    server.close();
  });

  it('connects again, instead of reporting the process as gone, if only the first connection is dropped', async () => {
    let accepted = 0;
    const { server, url } = await listen((socket) => {
      accepted++;
      if (accepted === 1) socket.destroy();
    });

    expect(await probeProcess(url, { ...longTimeout, steadyMs: 200 })).toBe('alive');
    server.close();
  });

  it('reports an unknown state for an unreachable address', async () => {
    expect(await probeProcess('http://name.invalid:80', longTimeout)).toBe('unknown');
  });
});

import type { Server } from 'node:net';
import type { MemberOptions } from '../src/primitives/member.js';
import { freePort } from '../src/testing/free-port.js';

export async function freeUrl(): Promise<string> {
  return `http://127.0.0.1:${await freePort()}`;
}

/** Returns the members `n1`, `n2` and so on, with the priorities 1, 2 and so on. `path` is appended to each URL. */
export function loopbackMembers(count: number, path = ''): Promise<MemberOptions[]> {
  return Promise.all(
    Array.from({ length: count }, async (_, position) => ({
      id: `n${position + 1}`,
      url: `${await freeUrl()}${path}`,
      priority: position + 1,
    })),
  );
}

export async function listenOnLoopback(server: Server): Promise<string> {
  const port = await freePort();
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  return `http://127.0.0.1:${port}`;
}

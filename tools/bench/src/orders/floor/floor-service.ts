import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { cpuMicrosOf } from '../../harness/cpu-time.js';
import { sum } from '../../harness/figures.js';
import { newFolder } from '../../harness/scratch-folder.js';
import { startBenchServer, type ServerProcess } from '../../harness/server-process.js';
import { orderServiceNames } from '../order-service-names.js';
import type { OrderService } from '../order-services.js';

/**
 * Starts the lower-bound baseline (the "floor"): five bare Node.js processes that exchange the same eight messages per
 * order as the store and make the same two synced writes. It shows what the architecture alone costs. It has no
 * framework, validation, authentication, stock, idempotency or recovery.
 */
export async function floorService(): Promise<OrderService & { readonly logDir: string }> {
  const logDir = await newFolder('toystore-floor-');
  const started: ServerProcess[] = [];
  const start = async (role: string, env: Record<string, string> = {}): Promise<ServerProcess> => {
    const logFile = join(logDir, `${role}-${started.length}.log`);
    const server = await startBenchServer(`orders/floor/${role}.js`, { ...env, LOG_FILE: logFile });
    started.push(server);
    return server;
  };
  const catalog = await start('catalog');
  const followers = [await start('follower'), await start('follower')];
  const leader = await start('leader', {
    CATALOG_URL: catalog.url,
    FOLLOWER_URLS: followers.map(({ url }) => url).join(),
  });
  const frontend = await start('frontend', { CATALOG_URL: catalog.url, LEADER_URL: leader.url });
  return {
    name: orderServiceNames.floor,
    url: frontend.url,
    logDir,
    cpuMicros: () => ({
      frontend: cpuMicrosOf(frontend.pid),
      leader: cpuMicrosOf(leader.pid),
      followers: sum(followers.map(({ pid }) => cpuMicrosOf(pid))),
      catalog: cpuMicrosOf(catalog.pid),
    }),
    async stop() {
      await Promise.all(started.map((server) => server.stop()));
      await rm(logDir, { recursive: true });
    },
  };
}

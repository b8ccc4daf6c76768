import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import { etcd } from '../etcd/index.js';
import { postgres } from '../postgres/index.js';
import { AddressLog, callIdsMax } from './address-log.js';

for (const [name, isInstalled, startServer, engineAt] of [
  ['PostgreSQL', hasPostgres, startPostgres, postgres],
  ['etcd', hasEtcd, startEtcd, etcd],
] as const)
  (isInstalled ? describe : describe.skip)(`the address log on ${name}`, () => {
    let server: TestServer;
    let engine: SharedLogEngine;
    beforeAll(async () => {
      server = await startServer();
      engine = engineAt(server.url, { callMs: 30_000 });
    });
    afterAll(() => server?.dispose());

    const logOf = (group: string, own: ConstructorParameters<typeof AddressLog>[2]): AddressLog => {
      const log = new AddressLog(engine, group, own);
      afterTest(() => log.close());
      return log;
    };
    const at = (url: string): { id: string; url: string } => ({ id: url, url });

    it('lists every process that starts concurrently', async () => {
      const callIds = ['1', '2', '3', '4', '5'];
      const reader = logOf('concurrent', () => undefined);
      await reader.sync();

      await Promise.all(callIds.map((callId) => logOf('concurrent', () => ({ ...at('a'), callId })).join()));
      await reader.sync();

      expect(reader.callIdsBy('url', at('a'))?.toSorted()).toEqual(callIds);
    });

    it("stays small while one member restarts, and keeps the other members' IDs", async () => {
      let starts = 0;
      await logOf('restarts', () => ({ ...at('stable'), callId: 'stable' })).join();
      const restarting = logOf('restarts', () => ({ ...at('crashing'), callId: String(starts) }));
      const stored = engine.open('restarts.addresses');
      afterTest(() => stored.close());

      while (++starts <= callIdsMax + 2) await restarting.join();
      await stored.open();

      expect(restarting.callIdsBy('url', at('stable'))).toEqual(['stable']);
      expect(restarting.callIdsBy('url', at('crashing'))).toHaveLength(callIdsMax);
      expect(restarting.callIdsBy('url', at('crashing'))?.[0]).toBe(String(callIdsMax + 2));
      expect((await stored.read(0, 100)).length).toBeLessThanOrEqual(32);
    });
  });

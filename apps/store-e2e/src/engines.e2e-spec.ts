import { describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres } from '@quorumkit/leader/internal/testing';
import { chaosRun } from './chaos-run.js';

const engines = [
  { engine: 'postgres', isInstalled: hasPostgres },
  { engine: 'etcd', isInstalled: hasEtcd },
] as const;

for (const { engine, isInstalled } of engines) {
  if (!isInstalled)
    console.warn(`NO ${engine}: the store is not tested on it here. Debian: apt-get install postgresql etcd-server.`);
  (isInstalled ? describe : describe.skip)(`a store that keeps its log on ${engine}`, () => {
    it('neither loses nor duplicates orders while its processes are killed and the database server crashes', async () => {
      const report = await chaosRun({
        title: engine,
        engine,
        victims: ['leader', 'follower', 'catalog', 'frontend', 'server'],
        pauseShare: 0.3,
        // With this seed, the first fault is a crash of the server.
        seed: 4,
      });

      expect(report.violations).toEqual([]);
      expect(report.verify.ok).toBe(true);
      expect(report.acknowledged).toBeGreaterThan(0);
      expect(report.faults[0]?.fault.victim).toBe('server');
    }, 300_000);
  });
}

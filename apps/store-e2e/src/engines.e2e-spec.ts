import { describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres } from '@toystore/harness';
import { expectToSurvive } from './chaos-run.js';

it('a store on embedded Raft neither loses nor duplicates orders while all its processes are killed and paused at random', async () => {
  await expectToSurvive({
    victims: ['leader', 'follower', 'catalog', 'all-orders', 'frontend'],
    pauseShare: 0.3,
    seed: 17,
  });
}, 300_000);

const engines = [
  { engine: 'postgres', isInstalled: hasPostgres },
  { engine: 'etcd', isInstalled: hasEtcd },
] as const;

for (const { engine, isInstalled } of engines) {
  if (!isInstalled)
    console.warn(`NO ${engine}: the store is not tested on it here. Debian: apt-get install postgresql etcd-server.`);
  (isInstalled ? describe : describe.skip)(`a store that keeps its log on ${engine}`, () => {
    it('neither loses nor duplicates orders while its processes are killed and the database server crashes', async () => {
      const report = await expectToSurvive({
        engine,
        victims: ['leader', 'follower', 'catalog', 'frontend', 'server'],
        pauseShare: 0.3,
        // With this seed, the first fault is a crash of the database server.
        seed: 4,
      });

      expect(report.faults[0]?.fault.victim).toBe('server');
    }, 300_000);
  });
}

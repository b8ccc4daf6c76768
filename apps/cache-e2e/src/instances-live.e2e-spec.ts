import { describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres } from '@toystore/harness';
import { runTool } from '@toystore/simulate/testing/run-tool';

// The PostgreSQL consensus engine is omitted here, because apps/packages-e2e tests it with the manual's example.
(hasPostgres ? describe : describe.skip)(
  'five application processes with coherent caches over one PostgreSQL database',
  () => {
    it.each(hasEtcd ? ['folders', 'etcd'] : ['folders'])(
      'serve no stale price while faults are injected into their leader (consensus engine: %s)',
      async (engine) => {
        const { output, text } = await runTool(
          `instances-live --engine ${engine} --reads 1 --minutes 8 --json`.split(' '),
        );

        // Assert the number of cache hits, which the tool waits to reach. The hit ratio depends on the machine.
        const { stale, hits } = JSON.parse(output) as Record<string, number>;
        if (stale !== 0) throw new Error(`Stale prices were served:\n${text}`);
        expect(hits).toBeGreaterThanOrEqual(80_000);
      },
      600_000,
    );
  },
);

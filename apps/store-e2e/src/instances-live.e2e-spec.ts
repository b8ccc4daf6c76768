import { describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres } from '@toystore/harness';
import { runTool } from '@toystore/simulate/testing/run-tool';

/** A run takes about a minute, but needs the machine to itself, because its readers use all the CPU time that they get. */
const minutes = 8;

// The PostgreSQL consensus engine is omitted here, because apps/packages-e2e tests it with the manual's example.
(hasPostgres ? describe : describe.skip)(
  'five application processes with coherent caches over one PostgreSQL database',
  () => {
    it.each(hasEtcd ? ['folders', 'etcd'] : ['folders'])(
      'serve no stale price while faults are injected into their leader (consensus engine: %s)',
      async (engine) => {
        const { output, text } = await runTool(
          `instances-live --engine ${engine} --reads 1 --minutes ${minutes} --json`.split(' '),
        );

        // Assert the number of cache hits, which the tool waits to reach. The hit ratio depends on the machine.
        const { stale, hits } = JSON.parse(output) as Record<string, number>;
        if (stale !== 0) throw new Error(`Stale prices were served:\n${text}`);
        expect(hits).toBeGreaterThanOrEqual(80_000);
      },
      // The tool's limit excludes the start of the processes, and the waits for their first hits after a fault.
      (minutes + 4) * 60_000,
    );
  },
);

import { describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres } from '@quorumkit/leader/internal/testing';
import { runTool } from '@toystore/simulate/testing/run-tool';

describe('equal instances', () => {
  it.each(['instances', 'instances --interleaved'])(
    '%s: 200 schedules keep every promise',
    async (command) => {
      expect(await runTool(`${command} --seed 1 --schedules 200`.split(' '))).toMatchObject({ exitCode: 0 });
    },
    300_000,
  );
});

// The group on PostgreSQL is that of the manual's program, which the test of the packages runs.
(hasPostgres ? describe : describe.skip)('five processes on one PostgreSQL', () => {
  it.each(hasEtcd ? ['folders', 'etcd'] : ['folders'])(
    'show no old price while their leader is struck (%s)',
    async (engine) => {
      const { output } = await runTool(`instances-live --engine ${engine} --reads 1 --minutes 8 --json`.split(' '));

      // The share of hits depends on the machine; their number does not, because each fault waits for them.
      const { stale, hits } = JSON.parse(output) as Record<string, number>;
      expect(stale).toBe(0);
      expect(hits).toBeGreaterThanOrEqual(80_000);
    },
    600_000,
  );
});

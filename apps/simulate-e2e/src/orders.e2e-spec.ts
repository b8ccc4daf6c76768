import { describe, expect, it } from '@jest/globals';
import { firstSeedWithRefusals } from '@toystore/simulate/orders/schedule/generate-refusals';
import { firstSeedWithSlowness } from '@toystore/simulate/orders/schedule/generate-slowness';
import { firstSeedWithStandBys } from '@toystore/simulate/orders/schedule/generate-stand-bys';
import { runTool } from '@toystore/simulate/testing/run-tool';

/**
 * These tests check that an acknowledged order exists exactly once, that its stock is debited exactly once, and that no
 * later read shows the earlier stock, under crashes, pauses, partitions and delays.
 *
 * The schedules run on virtual time in child processes, because they take twice as long inside Jest. Each failure is
 * reported with a command that replays it.
 */
const schedules = Number(process.env['SIMULATE_ORDER_SCHEDULES'] ?? 400);
const moduleSchedules = Math.ceil(schedules / 2);
const variantSchedules = Math.ceil(schedules / 6);
/** Limits `simulate order-points` to the fault injection points whose names contain this text. */
const points = process.env['SIMULATE_ORDER_POINTS'] ?? '';

describe('the random fault schedules of the order service simulation', () => {
  it('violate no guarantee when the Raft groups run without Nest, and cover every fault and protocol step', async () => {
    const { exitCode, output, errorOutput } = await runTool(['orders', '--schedules', String(schedules)]);

    expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
    const { faults, points, happened } = JSON.parse(output) as Record<
      'faults' | 'points' | 'happened',
      Readonly<Record<string, number>>
    >;
    // A count of 0 means that no schedule exercised that fault, fault injection point or event.
    expect(Object.entries({ ...faults, ...points, ...happened }).filter(([, count]) => count === 0)).toEqual([]);
  });

  it('violate no guarantee while connections are refused', async () => {
    const { exitCode, output, errorOutput } = await runTool([
      ...['orders', '--seed', String(firstSeedWithRefusals), '--schedules', String(variantSchedules)],
    ]);

    expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
    const { faults } = JSON.parse(output) as { readonly faults: Readonly<Record<string, number>> };
    expect(faults['refuse']).toBeGreaterThan(variantSchedules);
  });

  it('violate no guarantee while leadership moves among three catalog replicas', async () => {
    const { exitCode, output, errorOutput } = await runTool([
      ...['orders', '--seed', String(firstSeedWithStandBys), '--schedules', String(variantSchedules)],
    ]);

    expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
    const { faults } = JSON.parse(output) as { readonly faults: Readonly<Record<string, number>> };
    expect(faults['hand the catalog over']).toBeGreaterThan(variantSchedules);
  });

  it('violate no guarantee and fail no request during lasting slowness', async () => {
    const { exitCode, output, errorOutput } = await runTool([
      ...['orders', '--seed', String(firstSeedWithSlowness), '--schedules', String(variantSchedules)],
    ]);

    expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
    expect(Object.keys(JSON.parse(output).faults)).toEqual(expect.arrayContaining(['slow links', 'slow reads']));
  });

  it('violate no guarantee while prices change', async () => {
    const { exitCode, errorOutput } = await runTool(['orders', '--prices', '--schedules', String(variantSchedules)]);

    expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
  });

  it("violate no guarantee when the Raft groups run inside Nest's LeaderModule", async () => {
    const { exitCode, output, errorOutput } = await runTool([
      ...['orders', '--module', '--schedules', String(moduleSchedules)],
    ]);

    expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
    const { points } = JSON.parse(output) as { readonly points: Readonly<Record<string, number>> };
    expect(points['record committed']).toBeGreaterThan(moduleSchedules);
  });
});

describe('faults injected at each named step of the order protocol', () => {
  it('violate no guarantee, and every step is reached', async () => {
    const { exitCode, errorOutput } = await runTool(['order-points', '--only', points]);

    expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
  });
});

import { describe, expect, it } from '@jest/globals';
import { firstSeedWithRefusals } from '@toystore/simulate/orders/schedule/draw-refusals';
import { firstSeedWithStandBys } from '@toystore/simulate/orders/schedule/draw-stand-bys';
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
const refusingSchedules = Math.ceil(schedules / 6);
/** Selects the protocol points whose names contain this text. */
const points = process.env['SIMULATE_ORDER_POINTS'] ?? '';

describe('random schedules', () => {
  it('uphold every guarantee with the groups hosted without Nest', async () => {
    const { exitCode, output, complaints } = await runTool(['orders', '--schedules', String(schedules)]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
    const { faults, points, happened } = JSON.parse(output) as Record<
      'faults' | 'points' | 'happened',
      Readonly<Record<string, number>>
    >;
    // A count of 0 means that the schedules never tested that fault, point or event.
    expect(Object.entries({ ...faults, ...points, ...happened }).filter(([, count]) => count === 0)).toEqual([]);
  });

  it('uphold every guarantee while connections are refused', async () => {
    const { exitCode, output, complaints } = await runTool([
      ...['orders', '--seed', String(firstSeedWithRefusals), '--schedules', String(refusingSchedules)],
    ]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
    const { faults } = JSON.parse(output) as { readonly faults: Readonly<Record<string, number>> };
    expect(faults['refuse']).toBeGreaterThan(refusingSchedules);
  });

  it('uphold every guarantee while leadership moves among three catalogs', async () => {
    const { exitCode, output, complaints } = await runTool([
      ...['orders', '--seed', String(firstSeedWithStandBys), '--schedules', String(refusingSchedules)],
    ]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
    const { faults } = JSON.parse(output) as { readonly faults: Readonly<Record<string, number>> };
    expect(faults['hand the catalog over']).toBeGreaterThan(refusingSchedules);
  });

  it('uphold every guarantee while prices change', async () => {
    const { exitCode, complaints } = await runTool(['orders', '--prices', '--schedules', String(refusingSchedules)]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
  });

  it('uphold every guarantee with the groups hosted by LeaderModule', async () => {
    const { exitCode, output, complaints } = await runTool([
      ...['orders', '--module', '--schedules', String(moduleSchedules)],
    ]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
    const { points } = JSON.parse(output) as { readonly points: Readonly<Record<string, number>> };
    expect(points['record committed']).toBeGreaterThan(moduleSchedules);
  });
});

describe('faults at the named points of an order’s request path', () => {
  it('violate no guarantee, and every point is reached', async () => {
    const { exitCode, complaints } = await runTool(['order-points', '--only', points]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
  });
});

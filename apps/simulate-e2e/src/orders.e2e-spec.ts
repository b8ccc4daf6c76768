import { describe, expect, it } from '@jest/globals';
import { firstSeedWithRefusals } from '@toystore/simulate/orders/schedule/draw-refusals';
import { firstSeedWithStandBys } from '@toystore/simulate/orders/schedule/draw-stand-bys';
import { runTool } from '@toystore/simulate/testing/run-tool';

/**
 * Goal: an acknowledged order exists exactly once, its stock was taken exactly once, and nobody sees the stock from
 * before it, whatever dies, stops, is cut off or comes late, wherever.
 * Method: schedules and directed runs in virtual time; each failure is told with the command that replays it. They run
 * as compiled code in processes of their own: inside a test environment the same takes twice the time.
 */
const schedules = Number(process.env['SIMULATE_ORDER_SCHEDULES'] ?? 400);
const moduleSchedules = Math.ceil(schedules / 2);
const refusingSchedules = Math.ceil(schedules / 6);
/** Points whose name contains it. */
const points = process.env['SIMULATE_ORDER_POINTS'] ?? '';

describe('random schedules', () => {
  it('keep every promise with the groups as the package runs them', async () => {
    const { exitCode, output, complaints } = await runTool(['orders', '--schedules', String(schedules)]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
    const { faults, points, happened } = JSON.parse(output) as Record<
      'faults' | 'points' | 'happened',
      Readonly<Record<string, number>>
    >;
    // What never happened was not tested.
    expect(Object.entries({ ...faults, ...points, ...happened }).filter(([, count]) => count === 0)).toEqual([]);
  });

  it('keep every promise while connections are refused, too', async () => {
    const { exitCode, output, complaints } = await runTool([
      ...['orders', '--seed', String(firstSeedWithRefusals), '--schedules', String(refusingSchedules)],
    ]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
    const { faults } = JSON.parse(output) as { readonly faults: Readonly<Record<string, number>> };
    expect(faults['refuse']).toBeGreaterThan(refusingSchedules);
  });

  it('keep every promise while three catalogs take turns, too', async () => {
    const { exitCode, output, complaints } = await runTool([
      ...['orders', '--seed', String(firstSeedWithStandBys), '--schedules', String(refusingSchedules)],
    ]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
    const { faults } = JSON.parse(output) as { readonly faults: Readonly<Record<string, number>> };
    expect(faults['hand the catalog over']).toBeGreaterThan(refusingSchedules);
  });

  it('keep every promise while prices change, too', async () => {
    const { exitCode, complaints } = await runTool(['orders', '--prices', '--schedules', String(refusingSchedules)]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
  });

  it('keep every promise with the groups inside the whole LeaderModule', async () => {
    const { exitCode, output, complaints } = await runTool([
      ...['orders', '--module', '--schedules', String(moduleSchedules)],
    ]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
    const { points } = JSON.parse(output) as { readonly points: Readonly<Record<string, number>> };
    expect(points['record committed']).toBeGreaterThan(moduleSchedules);
  });
});

describe('faults at the named points of an order’s way', () => {
  it('break no promise, and every point is reached', async () => {
    const { exitCode, complaints } = await runTool(['order-points', '--only', points]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
  });
});

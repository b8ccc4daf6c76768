import { describe, expect, it } from '@jest/globals';
import { orderFaultKinds } from '@toystore/simulate/orders/schedule/generate-order-faults';
import { firstSeedWithRefusals } from '@toystore/simulate/orders/schedule/generate-refusals';
import { firstSeedWithSlowness } from '@toystore/simulate/orders/schedule/generate-slowness';
import { firstSeedWithStandbys } from '@toystore/simulate/orders/schedule/generate-stand-bys';
import { protocolPoints } from '@toystore/simulate/orders/store/protocol-points';
import { storeEvents } from '@toystore/simulate/orders/store/store-events';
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

type Totals = Record<'faults' | 'points' | 'happened', Readonly<Record<string, number>>>;

/** Runs the schedules, asserts that they violate no guarantee, and returns what they counted. */
async function totalsOf(count: number, ...flags: string[]): Promise<Totals> {
  const { exitCode, output, errorOutput } = await runTool(['orders', '--json', '--schedules', String(count), ...flags]);
  expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
  return (JSON.parse(output) as { readonly totals: Totals }).totals;
}

describe('the random fault schedules of the order service simulation', () => {
  it('violate no guarantee when the Raft groups run without Nest, and cover every fault and protocol step', async () => {
    const { faults, points, happened } = await totalsOf(schedules);

    expect(orderFaultKinds.filter((kind) => !faults[kind])).toEqual([]);
    expect(protocolPoints.filter(({ name }) => !points[name])).toEqual([]);
    expect(storeEvents.filter((event) => !happened[event])).toEqual([]);
  });

  it('violate no guarantee while connections are refused', async () => {
    const { faults } = await totalsOf(variantSchedules, '--seed', String(firstSeedWithRefusals));

    expect(faults['refuse']).toBeGreaterThan(variantSchedules);
  });

  it('violate no guarantee while leadership moves among three catalog replicas', async () => {
    const { faults } = await totalsOf(variantSchedules, '--seed', String(firstSeedWithStandbys));

    expect(faults['hand the catalog over']).toBeGreaterThan(variantSchedules);
  });

  it('violate no guarantee and fail no request during lasting slowness', async () => {
    const { faults } = await totalsOf(variantSchedules, '--seed', String(firstSeedWithSlowness));

    expect(Object.keys(faults)).toEqual(expect.arrayContaining(['slow links', 'slow reads']));
  });

  it('violate no guarantee while prices change', async () => {
    await totalsOf(variantSchedules, '--prices');
  });

  it("violate no guarantee when the Raft groups run inside Nest's LeaderModule", async () => {
    const { points } = await totalsOf(moduleSchedules, '--module');

    expect(points['record committed']).toBeGreaterThan(moduleSchedules);
  });
});

describe('faults injected at each named step of the order protocol', () => {
  it('violate no guarantee, and every step is reached', async () => {
    const { exitCode, errorOutput } = await runTool(['order-points', '--only', points]);

    expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
  });
});

import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { generateOrderPlan } from '@toystore/simulate/orders/schedule/generate-order-plan';
import { mutantCalled } from '@toystore/simulate/mutants/choose';
import { plant } from '@toystore/simulate/mutants/plant';
import { orderMutants } from '@toystore/simulate/orders/mutants/order-mutants';
import type { Breach } from '@toystore/simulate/campaign/campaign';
import { readReplayFile } from '@toystore/simulate/campaign/replay-file';
import type { OrderPlan } from '@toystore/simulate/orders/schedule/order-plan';
import { type Finished, runTool } from '@toystore/simulate/testing/run-tool';

describe('a simulation run of orders and faults that fails because of an injected bug', () => {
  const mutant = plant(mutantCalled(orderMutants, 'debit not idempotent'));
  /** This seed generates a simulation run in which one process runs an earlier release for a while. */
  const seed = 29;
  let folder: string;
  let campaign: Finished;
  let file: { plan: OrderPlan; failure: Breach; digest: string; script: string[] };
  let path: string;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'orders-'));
    campaign = await runTool(['orders', '--seed', String(seed), '--schedules', '1', '--failures', folder], mutant);
    const [name] = await readdir(folder);
    path = join(folder, name ?? 'nothing was written');
    file = JSON.parse(await readFile(path, 'utf8')) as typeof file;
  });

  afterAll(() => rm(folder, { recursive: true, force: true }));

  it('is reported with the violated guarantee, the messages exchanged and a command that replays the run', () => {
    expect(campaign.exitCode).toBe(1);
    expect(campaign.text).toContain(`npm run simulate -- orders --replay ${path}`);
    expect(campaign.text).toMatch(/→ catalog POST \/debits/);
    expect(file.failure.promise).toBe('Sold Once');
  });

  it('is shrunk to the few faults and orders that cause the failure', () => {
    const generated = generateOrderPlan(file.plan.seed);
    const orders = (plan: typeof generated): number => plan.shoppers.wishes.flat().length;

    expect(file.plan.faults.length).toBeLessThanOrEqual(3);
    expect(file.script).toHaveLength(file.plan.faults.length);
    expect(orders(file.plan)).toBeLessThan(orders(generated));
  });

  it('fails with the same message and trace digest when its file is replayed', async () => {
    const { exitCode, text } = await runTool(['orders', '--replay', path], mutant);

    expect(exitCode).toBe(1);
    expect(text).toContain(`BROKEN: Sold Once, ${file.failure.detail}`);
    expect(text).toContain(`trace ${file.digest};`);
  });

  it('passes when it is replayed without the bug', async () => {
    const { exitCode, text } = await runTool(['orders', '--replay', path]);

    expect({ exitCode, isGood: text.includes('Every guarantee held.') }).toEqual({ exitCode: 0, isGood: true });
  });
});

describe('a replay file of a failed simulation schedule', () => {
  it('is rejected if it was written by a different simulation', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'orders-'));
    const path = join(folder, 'other.json');
    await writeFile(path, '{"version":1,"plan":{}}');

    await expect(readReplayFile(path, 'orders')).rejects.toThrow(/is not a schedule written by `simulate orders`/);
    await rm(folder, { recursive: true, force: true });
  });
});

describe('simulate order-points, which injects a fault at a named step of the order protocol', () => {
  it('fails if the fault was never injected because the step ran fewer times than --visits specifies', async () => {
    const never = ['--point', 'restock logged', '--fault', 'kill it', '--visits', '3'];

    const { exitCode, text } = await runTool(['order-points', ...never]);

    expect(exitCode).toBe(1);
    expect(text).toContain('the fault was never injected');
  });

  it.each([
    [['--only', 'nowhere'], 'No point has "nowhere" in its name'],
    [['--seeds', '0'], '--seeds must be at least 1'],
    [['--point', 'debit logged'], '--point and --fault must be used together'],
    [['--visits', '0,1'], 'Whole numbers from 1 are needed'],
    [['--point', 'debit logged', '--fault', 'kill it', '--visits', '1,2'], 'one seed and one visit'],
  ])('rejects the invalid options %j', async (options, problem) => {
    const { exitCode, text } = await runTool(['order-points', ...options]);

    expect(exitCode).toBe(2);
    expect(text).toContain(problem);
  });
});

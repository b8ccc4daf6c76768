import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { type ChaosOptions, type ChaosReport, runChaos, type Victim } from '@toystore/chaos';

export interface ChaosCase {
  readonly title?: string;
  readonly victims: Victim[];
  /** The fraction of faults that are pauses. The rest are kills. */
  readonly pauseShare: number;
  readonly seed: number;
  readonly env?: Readonly<Record<string, string>>;
  readonly engine?: ChaosOptions['engine'];
  readonly cutShare?: number;
  readonly catalogs?: number;
}

/** Runs eight shoppers for twelve seconds while processes are killed or paused, and expects every guarantee to hold. */
export async function expectToSurvive({ title: _, ...options }: ChaosCase): Promise<ChaosReport> {
  const dataDir = await mkdtemp(join(tmpdir(), 'toystore-kills-'));
  const report = await runChaos({ seconds: 12, shoppers: 8, meanGapMs: 1500, dataDir, ...options });

  expect(report.violations).toEqual([]);
  expect(report.verify.ok).toBe(true);
  expect(report.acknowledged).toBeGreaterThan(0);
  expect(report.reads).toBeGreaterThan(0);
  expect(report.faults.length).toBeGreaterThan(0);
  await rm(dataDir, { recursive: true, force: true });
  return report;
}

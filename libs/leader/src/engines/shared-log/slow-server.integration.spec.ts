import { describe, expect, it } from '@jest/globals';
import { SimulatedGroup, type Slowness } from '../../../test/shared-log/simulated-group.js';

const seeds = Number(process.env['SHARED_LOG_SEEDS'] ?? 4);
const first = Number(process.env['SHARED_LOG_SEED'] ?? 1);
const waitsMs = [400, 700, 1000, 2000];

function violationsOf(slowness: Omit<Slowness, 'waitMs'>): readonly string[] {
  return Array.from({ length: seeds }, (_, offset) => first + offset).flatMap((seed) => {
    const waitMs = waitsMs[seed % waitsMs.length] as number;
    const { violations } = new SimulatedGroup({ seed, slowness: { ...slowness, waitMs } }).play();
    return violations.map((violation) => `${violation} (replay with SHARED_LOG_SEED=${seed} SHARED_LOG_SEEDS=1)`);
  });
}

describe.each(['calls', 'commits', 'bursts'] as const)('a simulated group whose database has slow %s', (of) => {
  it('keeps committing under one leader, and returns to its default lease afterwards', () => {
    expect(violationsOf({ of, next: 'calm' })).toEqual([]);
  });

  it('violates no invariant while other faults occur too', () => {
    expect(violationsOf({ of, next: 'faults' })).toEqual([]);
  });
});

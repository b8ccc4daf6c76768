import { expect } from '@jest/globals';
import { type GroupShape, PlacedGroup } from './placed-group.js';

export type Fault = (group: PlacedGroup) => unknown;

export const firstSeed = Number(process.env['PROPERTY_SEED'] ?? 1);
export const shapes = (kind: GroupShape['kind'], ...sizes: number[]): GroupShape[] =>
  sizes.map((size) => ({ kind, size, seed: 1000 * firstSeed + 10 * size + kind.length }));
export const withSeeds = (count: number, all: readonly GroupShape[]): GroupShape[] =>
  all.flatMap((shape) => Array.from({ length: count }, (_, offset) => ({ ...shape, seed: shape.seed + 100 * offset })));
export const inGroup = `($size $kind members, case $#, PROPERTY_SEED=${firstSeed})`;

export const threes = [...shapes('Raft', 3), ...shapes('listed', 3)];

/** Returns a delay that grows to `ms` within `overMs` from now. */
export function ramp({ clock }: PlacedGroup, ms: number, overMs: number): () => number {
  const beganAt = clock.now();
  return () => ms * Math.min(1, (clock.now() - beganAt + 1) / overMs);
}

export const slowCalls =
  (isHit: (from: string, to: string) => boolean, ms: number, overMs = 0): Fault =>
  (group) => {
    const delay = ramp(group, ms, overMs);
    group.callMs = (from, to) => (isHit(from, to) ? delay() : 0);
  };
export const slowServer =
  (isHit: (id: string, call: string) => boolean, ms: number, overMs = 0): Fault =>
  (group) => {
    const delay = ramp(group, ms, overMs);
    group.serverMs = (id, call) => (isHit(id, call) ? delay() : 0);
  };
export const m1 = (...ends: string[]): boolean => ends.includes('m1');
export const cannotBeCalled = (id: string): Fault => slowCalls((_, to) => to === id, Infinity);

export async function withFault(shape: GroupShape, fault: Fault): Promise<PlacedGroup> {
  const group = await PlacedGroup.start(shape);
  fault(group);
  return group;
}

/** The period is longer than a priority takeover needs. */
export async function expectSettled(group: PlacedGroup, ms = 15_000): Promise<void> {
  const changes = (): unknown => [group.leader, group.elected.join(), group.handedOver.join()];
  const before = changes();
  await group.run(ms);
  expect(changes()).toEqual(before);
  expect(group.acknowledged.at(-1)).toBeGreaterThan(group.clock.now() - 8000);
}

export async function expectReplaced(group: PlacedGroup, sick = 'm1'): Promise<void> {
  await group.run(20_000);
  expect([sick, undefined]).not.toContain(group.leader);
  await expectSettled(group);
}

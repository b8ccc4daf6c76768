import { describe, expect, it } from '@jest/globals';
import { Prng } from '@quorumkit/raft/testing';
import {
  calmNetwork,
  OutsideFaults,
  SimulatedNetwork,
  VirtualClock,
  type Fault,
} from '@quorumkit/raft/internal/testing';
import { aimFault } from './aim-fault.js';
import { faultFamilies, planFaults, type FaultFamily } from './live-faults.js';

class FakeProcess {
  isUp = true;
  isPaused = false;
  constructor(readonly id: string) {}
  start(): void {
    this.isUp = true;
  }
  pause(): void {
    this.isPaused = this.isUp;
  }
  resume(): void {
    this.isPaused = false;
  }
}

const allFamilies = Object.keys(faultFamilies) as FaultFamily[];
const seeds = Array.from({ length: 30 }, (_unused, seed) => seed);

/** Injects the faults of one schedule into a group that n0 leads. */
function injectFaults(seed: number, count: number, faults = allFamilies): { fault: Fault; hasEffect: boolean }[] {
  const nodes = Array.from({ length: count }, (_unused, offset) => `n${offset}`);
  const replicas = nodes.map((id) => new FakeProcess(id));
  const replica = (id: string): FakeProcess => replicas[nodes.indexOf(id)] as FakeProcess;
  const clock = new VirtualClock();
  const network = new SimulatedNetwork(clock, new Prng(seed), () => undefined);
  const kill = (id: string): void => void Object.assign(replica(id), { isUp: false, isPaused: false });
  const outside = new OutsideFaults({ clock, network, replicas, replica, kill, leader: undefined }, calmNetwork);
  const isCut = (from: string, to: string): boolean => from !== to && network.isCut(from, to);
  const state = (): string =>
    JSON.stringify([replicas, network.conditions, nodes.map((from) => nodes.map((to) => isCut(from, to)))]);

  return planFaults(new Prng(seed), count, { faults, seconds: 30, stretch: 2 }).flatMap((planned) => {
    clock.runUntil(planned.atMs);
    const running = replicas.filter(({ isUp, isPaused }) => isUp && !isPaused).map(({ id }) => id);
    const isNetworkDegraded = network.conditions !== calmNetwork;
    const fault = aimFault(planned, { nodes, running, leader: 'n0', isNetworkDegraded, isCut });
    if (fault === undefined) return [];
    const before = state();
    outside.inject(fault);
    const hasEffect =
      fault.kind === 'badLink' ? fault.from !== fault.to && !isCut(fault.from, fault.to) : state() !== before;
    return [{ fault, hasEffect }];
  });
}

describe('the faults planned for a Maelstrom run', () => {
  it.each([1, 2, 3, 4, 5, 7])(
    'each have an effect on a process or a network link in a cluster of %i nodes',
    (count) => {
      const injected = seeds.flatMap((seed) => injectFaults(seed, count));

      expect(injected.length).toBeGreaterThan(5 * seeds.length);
      expect(injected.filter(({ hasEffect }) => !hasEffect)).toEqual([]);
    },
  );

  it('begin by isolating the leader for longer than an election', () => {
    for (const seed of seeds) {
      const first = injectFaults(seed, 5)[0]?.fault;

      expect(first).toMatchObject({ kind: 'isolate', victim: 'n0', direction: 'both' });
      expect(first && 'forMs' in first && first.forMs).toBeGreaterThanOrEqual(4000);
    }
  });

  it('target the leader more often than all followers together, but not only the leader', () => {
    const victims = seeds
      .flatMap((seed) => injectFaults(seed, 5, ['pause', 'kill']))
      .flatMap(({ fault }) => ('victim' in fault ? [fault.victim] : []));

    expect(victims.filter((victim) => victim === 'n0').length).toBeGreaterThan(victims.length / 2);
    expect(new Set(victims).size).toBe(5);
  });

  it('do not duplicate messages or kill processes unless requested', () => {
    const injected = seeds.flatMap((seed) => injectFaults(seed, 3, ['partition', 'pause', 'network']));

    expect(JSON.stringify(injected)).not.toMatch(/kill|"duplication":0\./);
  });
});

import { drawFaults, type Fault, type Prng, type Recipe, type TimedFault } from '@quorumkit/raft/testing';

/** The simulation's recipes that can strike a real process, by the names of `--faults`. */
export const faultFamilies = {
  partition: ['cut', 'cutOneWay', 'isolate', 'isolateLeader', 'deafLeader', 'muteLeader', 'split', 'ring', 'flap'],
  pause: ['pause', 'pauseLeader'],
  network: ['badNetwork', 'badLink'],
  duplicate: ['badNetwork', 'badLink'],
  kill: ['kill', 'killLeader', 'killAll', 'quickRestart'],
} as const satisfies Record<string, readonly Recipe[]>;

export type FaultFamily = keyof typeof faultFamilies;

export interface FaultOptions {
  readonly faults: readonly FaultFamily[];
  readonly seconds: number;
  /** Faults last this many times as long as in the simulation, and come as much less often. */
  readonly stretch: number;
}

export function drawLiveFaults(prng: Prng, nodes: readonly string[], options: FaultOptions): readonly TimedFault[] {
  const { faults, seconds, stretch } = options;
  const recipes = [...new Set(faults.flatMap((family) => faultFamilies[family]))];
  const limits = { replicas: nodes, spares: [], recipes, meanPauseMs: 600, heartbeatMs: 100 };
  return drawFaults(prng, { ...limits, durationMs: (seconds * 1000) / stretch }).map(({ atMs, fault }) => ({
    atMs: atMs * stretch,
    fault: restricted(stretched(fault, stretch), faults),
  }));
}

function stretched(fault: Fault, stretch: number): Fault {
  const longer = (ms: number): number => Math.round(ms * stretch);
  if (fault.kind === 'killAll') return { ...fault, downMs: fault.downMs.map(longer) };
  if (fault.kind === 'kill') return { ...fault, downMs: longer(fault.downMs) };
  return 'forMs' in fault ? { ...fault, forMs: longer(fault.forMs) } : fault;
}

function restricted(fault: Fault, families: readonly FaultFamily[]): Fault {
  if (fault.kind !== 'badNetwork' && fault.kind !== 'badLink') return fault;
  const loss = families.includes('network') ? fault.conditions.loss : 0;
  const duplication = families.includes('duplicate') ? Math.max(0.1, fault.conditions.duplication) : 0;
  return { ...fault, conditions: { ...fault.conditions, loss, duplication } };
}

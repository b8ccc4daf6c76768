import type { Prng } from '@quorumkit/raft/testing';

/** Maps each fault family that `--faults` accepts to its kinds of fault, called recipes. */
export const faultFamilies = {
  partition: ['isolate', 'isolateIncoming', 'isolateOutgoing', 'cut', 'cutOneWay', 'flap', 'split', 'ring'],
  pause: ['pause'],
  network: ['badNetwork', 'badLink'],
  duplicate: ['duplicatingNetwork', 'duplicatingLink'],
  kill: ['kill', 'quickRestart', 'killAll'],
} as const;

export type FaultFamily = keyof typeof faultFamilies;
export type LiveRecipe = (typeof faultFamilies)[FaultFamily][number];

/** Returns the fault categories (`faultFamilies`) that contain none of the given kinds of fault. */
export function familiesWithout(recipes: readonly LiveRecipe[]): readonly FaultFamily[] {
  const families = Object.keys(faultFamilies) as FaultFamily[];
  return families.filter((family) => !faultFamilies[family].some((recipe) => recipes.includes(recipe)));
}

export interface FaultOptions {
  readonly faults: readonly FaultFamily[];
  readonly seconds: number;
  /** Multiplies both the duration of faults and the time between them. */
  readonly stretch: number;
}

/** A fault whose target nodes are not chosen yet. `aimFault` picks them from the current leader and earlier faults. */
export interface PlannedFault {
  readonly atMs: number;
  readonly forMs: number;
  readonly recipe: LiveRecipe;
  /** Whether the fault should preferably target the leader. */
  readonly atLeader: boolean;
  /** The seed for the random choices that are made when the fault is injected, such as which nodes it affects. */
  readonly seed: number;
}

/**
 * The fewest nodes that each kind of fault needs, by default 2. With fewer, it does nothing or equals a simpler fault.
 */
const nodesMin: Partial<Record<LiveRecipe, number>> = { pause: 1, kill: 1, quickRestart: 1, split: 4, ring: 4 };
/** Ranges of fault durations, before scaling by `FaultOptions.stretch`. A long fault should outlast an election. */
const shortMs = [300, 1200] as const;
const longMs = [1500, 3000] as const;
const recoveryMs = [200, 500] as const;

/**
 * Plans the faults of one test run, sorted by time. The fault categories (`faultFamilies`) take turns, so that even a
 * short run includes them all.
 */
export function planFaults(prng: Prng, nodeCount: number, options: FaultOptions): readonly PlannedFault[] {
  const { seconds, stretch } = options;
  const recipesOf = (family: FaultFamily): readonly LiveRecipe[] =>
    faultFamilies[family].filter((recipe) => nodeCount >= (nodesMin[recipe] ?? 2));
  const families = [...new Set(options.faults)].filter((family) => recipesOf(family).length > 0);
  if (families.length === 0) return [];
  const span = ([min, max]: readonly [number, number]): number => Math.round(prng.between(min, max) * stretch);
  const endMs = seconds * 1000 - shortMs[0];
  const plan: PlannedFault[] = [];
  let atMs = Math.round(prng.between(300, 600));

  if (families.includes('partition')) {
    // The first fault always isolates the leader, because a deposed leader that still serves clients is the most common
    // mistake.
    const forMs = span([2000, 2500]);
    plan.push({ atMs, forMs, recipe: 'isolate', atLeader: true, seed: prng.integer(0, 2 ** 31) });
    atMs += forMs + span(recoveryMs);
  }
  for (let turns: FaultFamily[] = []; atMs < endMs;) {
    if (turns.length === 0) turns = shuffled(prng, families);
    const family = turns.pop() as FaultFamily;
    const [recipe] = shuffled(prng, recipesOf(family)) as [LiveRecipe];
    const choices = { recipe, atLeader: prng.chance(0.75), seed: prng.integer(0, 2 ** 31) };
    const forMs = span(recipe === 'flap' || prng.chance(0.7) ? shortMs : longMs);
    plan.push({ atMs, forMs, ...choices });
    for (let repeats = recipe === 'flap' ? 2 : 0; repeats > 0; repeats -= 1) {
      atMs += forMs + span([100, 300]);
      plan.push({ atMs, forMs, ...choices });
    }
    // Decide whether the next fault overlaps this one. If not, the group first gets time to recover.
    const overlaps = family === 'network' || family === 'duplicate' || prng.chance(0.4);
    atMs += overlaps ? Math.round(forMs * prng.between(0.2, 0.6)) : forMs + span(recoveryMs);
  }
  return plan.filter((fault) => fault.atMs < endMs);
}

export function shuffled<T>(prng: Prng, items: readonly T[]): T[] {
  return items
    .map((item) => ({ item, rank: prng.next() }))
    .sort((one, other) => one.rank - other.rank)
    .map(({ item }) => item);
}

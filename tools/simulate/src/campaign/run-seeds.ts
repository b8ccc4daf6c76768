import type { Counts, FailedSeed, Simulation, Verdict } from './campaign.js';

export interface SeedRange {
  readonly first: number;
  readonly count: number;
  /** Every n-th seed is run twice, to check that the simulation is deterministic. */
  readonly repeatEvery: number;
  readonly variant?: string | undefined;
  /** No further simulation run starts after this many milliseconds. */
  readonly endAfterMs?: number;
}

export type SeedsRun = Pick<Verdict, 'totals' | 'failures'>;

/** The limit on failed simulation runs. A bug often fails every seed, and further failures add no information. */
export const failuresMax = 20;

/** Runs one simulation for each seed in the range. To check determinism, it repeats some runs, and all failed ones. */
export async function runSeeds<Plan>(simulation: Simulation<Plan>, range: SeedRange): Promise<SeedsRun> {
  const { first, count, repeatEvery, variant, endAfterMs = Infinity } = range;
  const endsAt = performance.now() + endAfterMs;
  const totals = { schedules: 0, repeated: 0 };
  const failures: FailedSeed[] = [];
  while (totals.schedules < count && failures.length < failuresMax && performance.now() < endsAt) {
    const seed = first + totals.schedules;
    const plan = simulation.generate(seed, variant);
    const { breach, digest, counts } = await simulation.run(plan);
    addCounts(totals, { ...counts, schedules: 1 });
    if (breach !== undefined) failures.push({ seed, ...breach });
    else if (seed % repeatEvery !== 0) continue;
    totals.repeated += 1;
    const again = (await simulation.run(plan)).digest;
    if (again !== digest)
      failures.push({ seed, promise: 'Determinism', detail: `its trace was ${digest}, then ${again}` });
  }
  return { totals, failures };
}

export function addCounts(sums: Counts, counts: Counts): Counts {
  for (const [name, count] of Object.entries(counts)) {
    const sum = sums[name];
    if (typeof count === 'object') sums[name] = addCounts(typeof sum === 'object' ? sum : {}, count);
    else sums[name] = name.startsWith('longest') ? Math.max(Number(sum ?? 0), count) : Number(sum ?? 0) + count;
  }
  return sums;
}

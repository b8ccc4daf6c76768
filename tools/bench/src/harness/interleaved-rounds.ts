import { reportStep } from './progress.js';

export interface Schedule {
  readonly rounds: number;
  /** How long each benchmarked variant is measured in one round. */
  readonly seconds: number;
  /** The duration of the unmeasured load that each benchmarked variant receives first. */
  readonly warmUpSeconds: number;
}

/**
 * Measures every contestant once per round, one at a time. Every second round runs in reverse order, so that neither
 * a drift in the machine's speed nor the position within a round favours a contestant.
 *
 * @param step what a round is called in the progress report
 * @returns the results of all rounds for each contestant, in the order of `contestants`
 */
export async function interleavedRounds<Contestant, Result>(
  contestants: readonly Contestant[],
  rounds: number,
  measure: (contestant: Contestant) => Promise<Result>,
  step = 'round',
): Promise<Result[][]> {
  const series = contestants.map((contestant) => ({ contestant, results: [] as Result[] }));
  for (let round = 0; round < rounds; round++) {
    reportStep(step, round, rounds);
    const turns = round % 2 === 0 ? series : [...series].reverse();
    for (const { contestant, results } of turns) results.push(await measure(contestant));
  }
  return series.map(({ results }) => results);
}

/** Gives each contestant `seconds` of load in turns of at most a second, so that none idles long enough to cool down. */
export async function warmUpInTurns<Contestant>(
  contestants: readonly Contestant[],
  seconds: number,
  load: (contestant: Contestant, seconds: number) => Promise<unknown>,
): Promise<void> {
  const turns = Math.ceil(seconds);
  await interleavedRounds(contestants, turns, (contestant) => load(contestant, seconds / turns), 'warm-up round');
}

import { Prng } from '@toystore/simulate/world/prng';
import { type Fault, generateFaults } from '../../faults/fault-plan.js';

export interface ScheduleOptions {
  readonly seed: number;
  /** The probabilities that a query is followed by an order, in ascending order. */
  readonly probs: readonly number[];
  /** How often each probability is measured with and without the cache. It must be even. */
  readonly rounds: number;
  /** The replicas that are killed at each probability. */
  readonly victims: readonly ('leader' | 'follower')[];
}

/** One short run of the shoppers on one of the three stores. */
export type Step = { readonly prob: number } & (
  { readonly store: 'withCache' | 'withoutCache' } | { readonly store: 'withKills'; readonly fault: Fault }
);

const meanGapMs = 1_000;

/**
 * Plans the rounds of an evaluation. Each round has every probability with and without the cache, and an equal share of
 * the kills. The second half mirrors the first, so that a steady drift in speed affects all points equally.
 */
export function planRounds(options: ScheduleOptions): readonly (readonly Step[])[] {
  const { probs, rounds } = options;
  const kills = planKills(options);
  return Array.from({ length: rounds }, (_, round) => {
    const mirror = rounds - 1 - round;
    // The rotation lets a different probability follow the kills in each round.
    const first = Math.min(round, mirror) % probs.length;
    const calm = [...probs.slice(first), ...probs.slice(0, first)].flatMap((prob): Step[] => [
      { store: 'withCache', prob },
      { store: 'withoutCache', prob },
    ]);
    const share = kills.filter((_, at) => Math.floor(((at + 0.5) * rounds) / kills.length) === round);
    return round < mirror ? [...calm, ...share] : [...share, ...calm.toReversed()];
  });
}

/** The timing of a kill is random, but the same for all probabilities, so that their latencies are comparable. */
function planKills({ seed, probs, victims }: ScheduleOptions): readonly Step[] {
  const random = Prng.fromState(seed);
  return victims.flatMap((victim, pass) => {
    const fault = generateFaults(random, { meanGapMs, victims: [victim], pauseShare: 0, cutShare: 0 }).next().value;
    // The runs without orders are at the ends of the timeline, because in the middle they would look like an outage.
    return (pass % 2 === 0 ? probs : probs.toReversed()).map((prob): Step => ({
      store: 'withKills',
      prob,
      fault: { ...fault, which: random.next() },
    }));
  });
}

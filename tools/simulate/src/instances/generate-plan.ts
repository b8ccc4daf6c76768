import { Prng } from '../world/prng.js';
import { earlierChanges, openings } from './openings.js';
import { manners, toys, type InstancesPlan, type Step } from './plan.js';

/** @param variant `interleaved`, `slow`, or the name of a scripted scenario in `openings` to use as the whole plan */
export function generatePlan(seed: number, variant?: string): InstancesPlan {
  const random = new Prng(seed);
  const isInterleaved = variant === 'interleaved';
  const named = openings[variant ?? ''];
  if (named !== undefined) return { seed, isInterleaved, ...named(random) };
  const opening = random.chance(0.3) ? random.pick(Object.values(openings))(random) : undefined;
  const instances =
    opening?.instances ??
    random.pick<InstancesPlan['instances']>([
      ['serves', 'serves', 'serves'],
      ['serves', 'serves', 'serves'],
      ['serves', 'serves', 'serves', 'serves', 'serves'],
      ['serves', 'serves', 'tells', 'serves'],
      ['serves', 'serves', 'proceeds'],
      ['serves', 'serves'],
    ]);
  const earlier = random.chance(0.6) ? earlierChanges([...instances.keys()], random.pick([0, 1.5, 10])) : [];
  // Some simulation plans have few steps, because a later fault can empty the caches and hide an earlier bug.
  const steps = Array.from({ length: random.pick([5, 10, 20, 50]) }).flatMap((): Step[] => [
    generateStep(random, instances.length),
    isInterleaved && random.chance(0.8)
      ? { kind: 'release', places: Array.from({ length: random.integer(1, 12) }, () => random.integer(0, 63)) }
      : { kind: 'wait', ms: random.integer(0, random.pick([1, 5, 50, 600, 3_000])) },
  ]);
  const sharesAddress = opening?.sharesAddress ?? random.chance(0.1);
  const slow = variant === 'slow' || random.chance(0.2) ? generateSlowSteps(random, instances.length) : [];
  return { seed, isInterleaved, instances, sharesAddress, steps: [...(opening?.steps ?? earlier), ...steps, ...slow] };
}

function generateSlowSteps(random: Prng, count: number): readonly Step[] {
  const delaysMs = [0, 200, 400, 1_000, 1_000];
  return [
    { kind: 'slow', commitMs: random.pick(delaysMs), roundTripMs: random.pick(delaysMs) },
    ...Array.from({ length: 10 }).flatMap((): Step[] => [
      generateStep(random, count),
      { kind: 'wait', ms: random.integer(0, 3_000) },
    ]),
  ];
}

function generateStep(random: Prng, count: number): Step {
  const at = random.integer(0, count - 1);
  const toy = random.pick(toys);
  const lot = random.next();
  if (lot < 0.45) {
    const manner = random.chance(0.3) ? 'plain' : random.pick(manners);
    const names = random.pick(['key', 'key', 'key', 'group', 'collection'] as const);
    const lastsMs = random.pick([0, 0, 0, 1.5, 20, 700, 3_000, 8_000]);
    const otherKeys = random.chance(0.05) ? random.pick([100, 300, 1_001]) : 0;
    return { kind: 'change', at, toy, manner, names, lastsMs, otherKeys };
  }
  if (lot < 0.5) return { kind: 'browse', toy };
  if (lot < 0.65) return { kind: 'read', toy };
  if (lot < 0.78) {
    const heardAfterMs = Array.from({ length: count }, () => random.pick([0, 50, 1_000, 6_000]));
    return { kind: 'elect', at, heardAfterMs };
  }
  if (lot < 0.82) return { kind: 'sever', at, from: random.integer(0, count - 1), ms: random.integer(50, 9_000) };
  if (lot < 0.94) return { kind: random.pick(['cut', 'cut', 'pause'] as const), at, ms: random.integer(50, 9_000) };
  return { kind: random.pick(['restart', 'leave'] as const), at };
}

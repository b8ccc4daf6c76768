import { Prng } from '../world/prng.js';
import { nestedLoadOpenings } from './nested-load-openings.js';
import { openings } from './openings.js';
import { manners, readPaths, toys, writePaths, type InstancesPlan, type Step } from './plan.js';

/** A random number between this and 1 selects a fault. */
const faultsFrom = 0.65;

/** @param variant `interleaved`, `slow`, `nested`, `pages`, or the name of a scripted opening to use as the whole plan */
export function generatePlan(seed: number, variant?: string): InstancesPlan {
  const random = new Prng(seed);
  const isInterleaved = variant === 'interleaved';
  if (variant === 'nested') return generateNestedPlan(seed);
  if (variant === 'pages') return generatePagesPlan(seed);
  const named = { ...openings, ...nestedLoadOpenings }[variant ?? ''];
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
  // Some simulation plans have few steps, because a later fault can empty the caches and hide an earlier bug.
  const steps = Array.from({ length: random.pick([5, 10, 20, 50]) }).flatMap((): Step[] => [
    generateStep(random, instances.length),
    isInterleaved && random.chance(0.8)
      ? generateRelease(random)
      : { kind: 'wait', ms: random.integer(0, random.pick([1, 5, 50, 600, 3_000])) },
  ]);
  const slow = variant === 'slow' || random.chance(0.2) ? generateSlowSteps(random, instances.length) : [];
  return { seed, isInterleaved, instances, steps: [...(opening?.steps ?? []), ...steps, ...slow] };
}

/** Uses one toy, three quantities and a few ways to read, so that operations collide and values repeat. */
function generateNestedPlan(seed: number): InstancesPlan {
  const random = new Prng(seed);
  const isInterleaved = random.chance(0.3);
  const instances = [
    'serves',
    'serves',
    random.pick(['serves', 'serves', 'serves', 'tells', 'proceeds'] as const),
  ] as const;
  const reads = [random.pick(readPaths), random.pick(readPaths)];
  const faultChance = random.pick([0, 0.1, 0.2]);
  const someReads = (chance: number) => reads.filter(() => random.chance(chance));
  const generate = (): Step => {
    const common = {
      at: random.integer(0, 2),
      toy: 'tux',
      lastsMs: random.pick([0, 0, 0, 1.5, 1.5, 20, 700]),
    } as const;
    if (random.chance(faultChance))
      return generateFault(random, { at: common.at, count: 3, lot: random.between(faultsFrom, 1) });
    if (random.chance(0.03)) return { kind: 'count', ...common, paths: [random.pick(reads)], lastsMs: 6_000 };
    if (random.chance(0.55)) return { kind: 'count', ...common, paths: [random.pick(reads)] };
    const write = { path: random.pick(writePaths), quantity: random.integer(0, 2) };
    return { kind: 'restock', ...common, ...write, readsDuring: someReads(0.3), readsAfter: someReads(0.6) };
  };
  const steps = Array.from({ length: random.pick([10, 20, 50]) }).flatMap((): Step[] => [
    generate(),
    isInterleaved && random.chance(0.8)
      ? generateRelease(random)
      : { kind: 'wait', ms: random.between(0, random.pick([1, 1, 5, 50, 600, 2_000])) },
  ]);
  const opening = random.chance(0.3) ? random.pick(Object.values(nestedLoadOpenings))(random).steps : [];
  return { seed, isInterleaved, instances, steps: [...opening, ...steps] };
}

/** Lets writes to a group race with requests that read before their load, and declare the group only at its end. */
function generatePagesPlan(seed: number): InstancesPlan {
  const random = new Prng(seed);
  const someMs = () => random.pick([0, 0, 50, 400]);
  const common = () => ({ at: random.integer(0, 1), toy: 'tux' }) as const;
  const steps = Array.from({ length: 30 }).flatMap((): Step[] => [
    random.chance(0.3)
      ? { kind: 'change', ...common(), manner: 'plain', names: 'group', lastsMs: 0 }
      : { kind: 'page', ...common(), guardMs: someMs(), lastsMs: someMs() },
    { kind: 'wait', ms: random.integer(0, 150) },
  ]);
  return { seed, isInterleaved: false, instances: ['serves', 'serves'], steps };
}

function generateRelease(random: Prng): Step {
  return { kind: 'release', places: Array.from({ length: random.integer(1, 12) }, () => random.integer(0, 63)) };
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
  return lot < faultsFrom ? { kind: 'read', toy } : generateFault(random, { at, count, lot });
}

function generateFault(random: Prng, { at, count, lot }: { at: number; count: number; lot: number }): Step {
  if (lot < 0.78) {
    const heardAfterMs = Array.from({ length: count }, () => random.pick([0, 50, 1_000, 6_000]));
    return { kind: 'elect', at, heardAfterMs };
  }
  if (lot < 0.82) return { kind: 'sever', at, from: random.integer(0, count - 1), ms: random.integer(50, 9_000) };
  if (lot < 0.94) return { kind: random.pick(['cut', 'cut', 'pause'] as const), at, ms: random.integer(50, 9_000) };
  return { kind: random.pick(['restart', 'leave'] as const), at };
}

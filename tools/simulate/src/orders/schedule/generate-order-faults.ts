import { calmLinks } from '../network/network.js';
import { frontendNames, replicaNames } from '../store/process-names.js';
import type { Prng } from '../../world/prng.js';
import type { OrderFault, OrderFaultKind, TimedOrderFault } from './order-fault.js';

interface FaultTargets {
  readonly replicas: readonly string[];
  readonly all: readonly string[];
  /** Processes with a disk. */
  readonly disks: readonly string[];
  /** The replicas that join and leave the group. One that starts as a non-member is picked more often. */
  readonly movers: readonly string[];
}

/** Refused connections and batches, and faults for standby catalogs, are generated in separate files. */
type GeneratedKind = Exclude<
  OrderFaultKind,
  'refuse' | 'refuse batches' | 'hand the catalog over' | 'slow links' | 'slow reads'
>;

type Recipes = {
  readonly [K in GeneratedKind]: (random: Prng, cast: FaultTargets) => Omit<Extract<OrderFault, { kind: K }>, 'kind'>;
};

const recipes: Recipes = {
  'kill leader': (random) => ({ downMs: randomDurationMs(random) }),
  'kill replica': (random, { replicas }) => ({ victim: random.pick(replicas), downMs: randomDurationMs(random) }),
  'kill catalog': (random) => ({ downMs: randomDurationMs(random) }),
  'kill frontend': (random) => ({ victim: random.pick(frontendNames), downMs: randomDurationMs(random) }),
  'kill group': (random) => ({ downMs: randomDurationMs(random) }),
  pause: (random, { all }) => ({ victim: random.pick(all), forMs: ms(random.between(20, 1_800)) }),
  cut: (random, { all }) => ({ from: random.pick(all), to: random.pick(all), forMs: randomDurationMs(random) }),
  'cut one way': (random, { all }) => ({
    from: random.pick(all),
    to: random.pick(all),
    forMs: randomDurationMs(random),
  }),
  isolate: (random, { all }) => ({
    victim: random.chance(0.5) ? 'leader' : random.pick(all),
    forMs: randomDurationMs(random),
  }),
  'bad links': (random) => ({
    conditions: {
      delayMinMs: 0.2,
      delayMaxMs: ms(random.between(1, 40)),
      loss: share(random.between(0, 0.2)),
      duplication: share(random.between(0, 0.3)),
      late: share(random.between(0, 0.3)),
      lateMs: ms(random.between(1, 1_000)),
    },
  }),
  echoes: (random) => ({
    conditions: {
      ...calmLinks,
      duplication: share(random.between(0.2, 0.6)),
      late: share(random.between(0.1, 0.5)),
      lateMs: ms(random.between(100, 1_500)),
    },
  }),
  'old debits': (random) => ({ which: share(random.next()) }),
  'clock jump': (random, { all }) => ({
    victim: random.chance(0.5) ? 'leader' : random.pick(all),
    hours: jump(random),
  }),
  'hand over': (random, { replicas }) => (random.chance(0.5) ? {} : { to: random.pick(replicas) }),
  'slow disk': (random, { disks }) => ({
    victim: random.chance(0.6) ? 'leader' : random.pick(disks),
    syncMs: ms(random.between(10, 150)),
    forMs: random.pick([150, 600, 1_500]),
  }),
  'sync error': (random, { disks }) => ({
    victim: random.chance(0.4) ? 'leader' : random.pick(disks),
    isWritten: random.chance(0.5),
    downMs: randomDurationMs(random),
  }),
  'disk full': (random, { disks }) => ({
    victim: random.chance(0.4) ? 'leader' : random.pick(disks),
    forMs: randomDurationMs(random),
  }),
  'lost store': (random, { replicas }) => ({
    victim: random.chance(0.3) ? 'leader' : random.pick(replicas),
    downMs: randomDurationMs(random),
  }),
  'add learner': (random, { movers }) => ({ member: random.pick(movers) }),
  promote: (random, { movers }) => ({ member: random.pick(movers) }),
  demote: (random, { movers }) => ({ member: random.pick(movers) }),
  remove: (random, { movers }) => ({ member: random.pick(movers) }),
};

export const orderFaultKinds = Object.keys(recipes) as readonly GeneratedKind[];

const membershipKinds: readonly GeneratedKind[] = ['add learner', 'promote', 'demote', 'remove'];

/**
 * Picks only a few kinds of fault for one simulation run, so that each occurs often. The kinds that change the
 * membership are enabled all together or not at all.
 */
export function generateKinds(random: Prng): readonly GeneratedKind[] {
  const others = orderFaultKinds.filter((kind) => !membershipKinds.includes(kind)).filter(() => random.chance(0.3));
  // Favour adding and promoting members, because a Raft group that only shrinks soon allows no more membership changes.
  const growing: readonly GeneratedKind[] = ['add learner', 'promote', 'add learner', 'promote'];
  const membership = random.chance(0.3) ? [...membershipKinds, ...growing] : [];
  const kinds = [...others, ...membership];
  return kinds.length > 0 ? kinds : [random.pick(orderFaultKinds)];
}

/** Generates faults at random times, `everyMs` apart on average. */
export function generateOrderFaults(random: Prng, about: FaultScript): readonly TimedOrderFault[] {
  const { kinds, everyMs, faultsMs, spares } = about;
  const replicas = [...replicaNames, ...spares];
  const cast = {
    replicas,
    all: ['catalog', ...replicas, ...frontendNames],
    disks: ['catalog', ...replicas],
    movers: [...replicas, ...spares, ...spares, ...spares],
  };
  const faults: TimedOrderFault[] = [];
  for (let atMs = random.between(0, 2 * everyMs); atMs < faultsMs; atMs += random.between(0, 2 * everyMs)) {
    const kind = random.pick(kinds);
    faults.push({ atMs: ms(atMs), fault: { kind, ...recipes[kind](random, cast) } as OrderFault });
  }
  return faults;
}

export interface FaultScript {
  readonly kinds: readonly GeneratedKind[];
  /** Mean time between two faults. */
  readonly everyMs: number;
  readonly faultsMs: number;
  /** The replicas that are not initial members. */
  readonly spares: readonly string[];
}

/** Picks a clock jump in hours. It often exceeds the retention period of idempotency keys. */
function jump(random: Prng): number {
  const hoursMax = random.chance(0.5) ? 60 : 8;
  return share(random.between(-hoursMax, hoursMax));
}

function randomDurationMs(random: Prng): number {
  return random.pick([30, 150, 600, 1_500]);
}

// Rounded, to keep fault scripts readable.
function ms(value: number): number {
  return Math.round(value * 10) / 10;
}

function share(value: number): number {
  return Math.round(value * 1_000) / 1_000;
}

import type { Prng } from '@toystore/simulate/world/prng';
import { type ProcessFaults, drawProcessFaults } from './process-faults.js';

/** `server`: the one that keeps the log of a store on PostgreSQL or etcd. */
export const victims = ['leader', 'follower', 'catalog', 'frontend', 'all-orders', 'server'] as const;
export type Victim = (typeof victims)[number];

/** The processes that a victim can be cut off from. */
export type Counterpart = 'orders' | 'catalog' | 'frontends';

/** The bytes that are lost: those of both sides, of the victim, or of its counterparts. */
export type Loss = 'both-ways' | 'from-victim' | 'to-victim';

/** One thing that is done to the store, and when: so long after the store has recovered from the last one. */
export type Fault = {
  readonly victim: Victim;
  readonly gapMs: number;
  /** How long the victim stays dead, paused or cut off. */
  readonly downMs: number;
  /** Which one of several that the victim's name fits, 0 to 1. */
  readonly which: number;
} & (
  | { readonly kind: 'kill' }
  /** SIGSTOP: connections stay open and nothing is answered. */
  | { readonly kind: 'pause' }
  /** Something inside the victim: it dies at a certain point, stands still, or has a bad disk. Never a frontend or the server. */
  | { readonly kind: 'suffer'; readonly ailment: ProcessFaults }
  /** `refuse`: connections are reset and refused; otherwise bytes vanish without a word. Always false for a one-way loss. */
  | { readonly kind: 'cut'; readonly from: Counterpart; readonly loss: Loss; readonly refuse: boolean }
);

export interface FaultMix {
  /** Mean time between two faults, ms. */
  readonly meanGapMs: number;
  readonly victims: readonly Victim[];
  /** Share of faults that are pauses (SIGSTOP), 0 to 1. */
  readonly pauseShare: number;
  /** Share of faults that are network cuts, 0 to 1. */
  readonly cutShare: number;
  /** Share of faults inside the victim, 0 to 1; whatever the shares leave are kills, and so are those of frontends. The server is only killed. Default 0. */
  readonly sufferShare?: number;
}

const counterparts: Readonly<Record<Victim, readonly Counterpart[]>> = {
  leader: ['orders', 'catalog', 'frontends'],
  follower: ['orders', 'catalog', 'frontends'],
  'all-orders': ['catalog', 'frontends'],
  catalog: ['frontends', 'orders'],
  frontend: ['catalog', 'orders'],
  server: [],
};
const losses: readonly Loss[] = ['both-ways', 'from-victim', 'to-victim'];
const killMs = { min: 300, max: 2_000 } as const;
/** How long faults last: from a hiccup to longer than every lease, timeout and deadline of the store. */
const silenceMs = { min: 500, max: 10_000 } as const;

/** Draws faults for as long as they are asked for. The same seed gives the same ones. */
export function* drawFaults(
  random: Prng,
  { meanGapMs, victims, pauseShare, cutShare, sufferShare = 0 }: FaultMix,
): Generator<Fault, never> {
  for (;;) {
    const gapMs = Math.round(meanGapMs * (0.3 + 1.4 * random.next()));
    const draw = random.next();
    const victim = random.pick(victims);
    const which = random.next();
    if (victim === 'server') {
      yield { kind: 'kill', victim, which, gapMs, downMs: random.integer(killMs.min, killMs.max) };
    } else if (draw < pauseShare) {
      yield { kind: 'pause', victim, which, gapMs, downMs: drawSilence(random) };
    } else if (draw < pauseShare + cutShare) {
      const loss = random.pick(losses);
      const from = random.pick(counterparts[victim]);
      const refuse = loss === 'both-ways' && random.next() < 0.3;
      yield { kind: 'cut', victim, which, gapMs, downMs: drawSilence(random), from, loss, refuse };
    } else if (draw < pauseShare + cutShare + sufferShare && victim !== 'frontend') {
      const downMs = drawSilence(random);
      yield { kind: 'suffer', victim, which, gapMs, downMs, ailment: drawProcessFaults(random, victim, downMs) };
    } else {
      yield { kind: 'kill', victim, which, gapMs, downMs: random.integer(killMs.min, killMs.max) };
    }
  }
}

/** The mix for a platform that cannot pause a process. The other kinds of fault keep their proportions; if there are none, kills remain. */
export function withoutPauses(mix: FaultMix): FaultMix {
  const { pauseShare, cutShare, sufferShare = 0 } = mix;
  const scale = pauseShare < 1 ? 1 / (1 - pauseShare) : 0;
  return { ...mix, pauseShare: 0, cutShare: cutShare * scale, sufferShare: sufferShare * scale };
}

/** Short silences are as likely as long ones on a logarithmic scale. */
function drawSilence(random: Prng): number {
  return Math.round(silenceMs.min * (silenceMs.max / silenceMs.min) ** random.next());
}

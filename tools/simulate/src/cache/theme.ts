import type { Prng } from '../world/prng.js';
import { type Reader, readers } from './frontend.js';
import { messageKinds, type Hindrance, type Traffic } from './pooled-network.js';
import { names, plush } from './products.js';
import type { Setup } from './real-store.js';
import type { Step } from './step.js';

export const frontends = ['f1', 'f2'] as const;

type StepGenerator = (random: Prng) => Step;

/** A template for random simulation runs: the steps that start a run, and the weights for picking later steps. */
export interface Theme {
  readonly name: string;
  /** Overrides parts of the random setup. */
  readonly setup?: Setup;
  readonly stepsMax?: number;
  readonly opening: (random: Prng) => readonly Step[];
  readonly weights: readonly (readonly [weight: number, generate: StepGenerator])[];
}

export const get: StepGenerator = (random) => ({
  kind: 'get',
  frontend: random.pick(frontends),
  name: random.pick(names),
  asBuyer: random.chance(0.5),
  reader: random.chance(0.5) ? 'route' : random.pick(readers),
});
const salesOfSeveral = [{ names }, { names, by: 'collection' }, { names: plush, by: 'group' }] as const;
export const sell: StepGenerator = (random) => ({
  kind: 'sell',
  ...(random.chance(0.3) ? random.pick(salesOfSeveral) : { names: [random.pick(names)] }),
  mode: random.pick(['strict', 'strict', 'background']),
  present: random.chance(0.75),
});
export const message = (kind: 'deliver' | 'duplicate' | 'drop', of?: Traffic): StepGenerator => {
  return (random) => ({ kind, which: random.integer(0, 1_000), ...(of && { of }) });
};
export const calm: StepGenerator = () => ({ kind: 'calm' });
export const advance: StepGenerator = (random) => ({ kind: 'advance', ms: random.pick([20, 100, 250, 500, 1_100]) });
export const pass: StepGenerator = (random) => ({ kind: 'pass', ms: random.pick([100, 250, 500, 1_000]) });
export const cut: StepGenerator = (random) => ({
  kind: 'cut',
  frontend: random.pick(frontends),
  direction: random.pick(['to', 'from', 'both']),
});
export const hinder: StepGenerator = (random) => ({
  kind: 'hinder',
  frontend: random.pick(frontends),
  traffic: { what: random.pick(messageKinds), leg: random.pick(['request', 'answer']) },
  how: random.pick(['lost', 'held']),
});
export const pause: StepGenerator = (random) => ({ kind: 'pause', frontend: random.pick(frontends) });
export const heal: StepGenerator = () => ({ kind: 'heal' });
export const restartOwner: StepGenerator = (random) => ({
  kind: 'restart owner',
  leaseMs: random.pick([1_000, 2_000]),
});
export const restartFrontend: StepGenerator = (random) => ({
  kind: 'restart frontend',
  frontend: random.pick(frontends),
  crashes: random.chance(0.5),
});

/** The frontend and the product that most steps use. */
export const mainFrontend = frontends[0];
const it = names[0];
export const getHere: StepGenerator = (random) => ({
  kind: 'get',
  frontend: mainFrontend,
  name: it,
  asBuyer: random.chance(0.2),
});
export const getAsBuyer: StepGenerator = () => ({ kind: 'get', frontend: mainFrontend, name: it, asBuyer: true });
export const sellInBackground: Step = { kind: 'sell', names: [it], mode: 'background', present: true };
export const sellIt: StepGenerator = (random) => ({
  kind: 'sell',
  names: [it],
  mode: 'strict',
  present: random.chance(0.8),
});
export const hinderHere = (what: Traffic['what'], leg: Traffic['leg'], how: Hindrance): Step => {
  return { kind: 'hinder', frontend: mainFrontend, traffic: { what, leg }, how };
};
export const readRequest: Traffic = { what: 'read', leg: 'request' };
export const readResponse: Traffic = { what: 'read', leg: 'answer' };
export const heartbeatResponse: Traffic = { what: 'heartbeat', leg: 'answer' };
export const registration: Traffic = { what: 'registration', leg: 'request' };

export const getIt = { kind: 'get', frontend: mainFrontend, name: it, asBuyer: false } as const;
export const getThrough = (...among: readonly Reader[]): StepGenerator => {
  return (random) => ({ ...getIt, reader: random.pick(among) });
};
export const sellGroup: Step = { kind: 'sell', names: plush, by: 'group', mode: 'strict', present: true };
export const cutHere: Step = { kind: 'cut', frontend: mainFrontend, direction: 'both' };
export const restartSameOwner: Step = { kind: 'restart owner', leaseMs: 2_000 };

/** Steps that put the product into the cache. */
export const held: readonly Step[] = [getIt, { kind: 'calm' }];

/** Restarts the origin service with a longer lease duration, after the leases of its previous run have expired. */
export const longerLeaseThanBefore: readonly Step[] = [
  { kind: 'restart owner', leaseMs: 1_000 },
  { kind: 'pass', ms: 2_500 },
  { kind: 'restart owner', leaseMs: 2_000 },
  { kind: 'pass', ms: 1_000 },
];

/** Restarts the owner, and ends when the frontend has a new session but no lease. One older response is still held. */
export const registeredAgain: readonly Step[] = [
  hinderHere('heartbeat', 'answer', 'held'),
  { kind: 'pass', ms: 250 },
  restartSameOwner,
  { kind: 'pass', ms: 550 },
  { kind: 'deliver', which: -1, of: heartbeatResponse },
  { kind: 'calm' },
];

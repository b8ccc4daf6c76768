import type { Prng } from '../world/prng.js';
import { type Reader, readers } from './frontend.js';
import { messageKinds, type Hindrance, type Traffic } from './pooled-network.js';
import { names, plush } from './products.js';
import type { Setup } from './real-store.js';
import type { Step } from './step.js';

const frontends = ['f1', 'f2'] as const;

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

const get: StepGenerator = (random) => ({
  kind: 'get',
  frontend: random.pick(frontends),
  name: random.pick(names),
  asBuyer: random.chance(0.5),
  reader: random.chance(0.5) ? 'route' : random.pick(readers),
});
const salesOfSeveral = [{ names }, { names, by: 'collection' }, { names: plush, by: 'group' }] as const;
const sell: StepGenerator = (random) => ({
  kind: 'sell',
  ...(random.chance(0.3) ? random.pick(salesOfSeveral) : { names: [random.pick(names)] }),
  mode: random.pick(['strict', 'strict', 'background']),
  present: random.chance(0.75),
});
const message = (kind: 'deliver' | 'duplicate' | 'drop', of?: Traffic): StepGenerator => {
  return (random) => ({ kind, which: random.integer(0, 1_000), ...(of && { of }) });
};
const calm: StepGenerator = () => ({ kind: 'calm' });
const advance: StepGenerator = (random) => ({ kind: 'advance', ms: random.pick([20, 100, 250, 500, 1_100]) });
const pass: StepGenerator = (random) => ({ kind: 'pass', ms: random.pick([100, 250, 500, 1_000]) });
const cut: StepGenerator = (random) => ({
  kind: 'cut',
  frontend: random.pick(frontends),
  direction: random.pick(['to', 'from', 'both']),
});
const hinder: StepGenerator = (random) => ({
  kind: 'hinder',
  frontend: random.pick(frontends),
  traffic: { what: random.pick(messageKinds), leg: random.pick(['request', 'answer']) },
  how: random.pick(['lost', 'held']),
});
const pause: StepGenerator = (random) => ({ kind: 'pause', frontend: random.pick(frontends) });
const heal: StepGenerator = () => ({ kind: 'heal' });
const restartOwner: StepGenerator = (random) => ({ kind: 'restart owner', leaseMs: random.pick([1_000, 2_000]) });
const restartFrontend: StepGenerator = (random) => ({
  kind: 'restart frontend',
  frontend: random.pick(frontends),
  crashes: random.chance(0.5),
});

/** The frontend and the product that most steps use. */
const mainFrontend = frontends[0];
const it = names[0];
const getHere: StepGenerator = (random) => ({
  kind: 'get',
  frontend: mainFrontend,
  name: it,
  asBuyer: random.chance(0.2),
});
const getAsBuyer: StepGenerator = () => ({ kind: 'get', frontend: mainFrontend, name: it, asBuyer: true });
const sellInBackground: Step = { kind: 'sell', names: [it], mode: 'background', present: true };
const sellIt: StepGenerator = (random) => ({ kind: 'sell', names: [it], mode: 'strict', present: random.chance(0.8) });
const hinderHere = (what: Traffic['what'], leg: Traffic['leg'], how: Hindrance): Step => {
  return { kind: 'hinder', frontend: mainFrontend, traffic: { what, leg }, how };
};
const readRequest: Traffic = { what: 'read', leg: 'request' };
const readResponse: Traffic = { what: 'read', leg: 'answer' };
const heartbeatResponse: Traffic = { what: 'heartbeat', leg: 'answer' };
const registration: Traffic = { what: 'registration', leg: 'request' };

const getIt = { kind: 'get', frontend: mainFrontend, name: it, asBuyer: false } as const;
const getThrough = (...among: readonly Reader[]): StepGenerator => {
  return (random) => ({ ...getIt, reader: random.pick(among) });
};
const sellGroup: Step = { kind: 'sell', names: plush, by: 'group', mode: 'strict', present: true };
const cutHere: Step = { kind: 'cut', frontend: mainFrontend, direction: 'both' };
const restartSameOwner: Step = { kind: 'restart owner', leaseMs: 2_000 };

/** Steps that put the product into the cache. */
const held: readonly Step[] = [getIt, { kind: 'calm' }];

/** Restarts the origin service with a longer lease duration, after the leases of its previous run have expired. */
const longerLeaseThanBefore: readonly Step[] = [
  { kind: 'restart owner', leaseMs: 1_000 },
  { kind: 'pass', ms: 2_500 },
  { kind: 'restart owner', leaseMs: 2_000 },
  { kind: 'pass', ms: 1_000 },
];

/** Restarts the owner, and ends when the frontend has a new session but no lease. One older response is still held. */
const registeredAgain: readonly Step[] = [
  hinderHere('heartbeat', 'answer', 'held'),
  { kind: 'pass', ms: 250 },
  restartSameOwner,
  { kind: 'pass', ms: 550 },
  { kind: 'deliver', which: -1, of: heartbeatResponse },
  { kind: 'calm' },
];

export const themes: readonly Theme[] = [
  {
    name: 'anything',
    opening: () => [],
    weights: [
      [8, get],
      [5, sell],
      [14, message('deliver')],
      [2, message('duplicate')],
      [2, message('drop')],
      [5, calm],
      [5, advance],
      [2, pass],
      [2, cut],
      [2, hinder],
      [1, pause],
      [2, heal],
      [1, restartOwner],
      [1, restartFrontend],
    ],
  },
  {
    name: 'DELETEs are lost, heartbeats arrive',
    opening: (random) => [
      ...held,
      hinderHere('DELETE', random.pick(['request', 'answer']), 'lost'),
      ...(random.chance(0.3) ? [hinderHere('heartbeat', 'answer', 'lost')] : []),
    ],
    weights: [
      [8, getHere],
      [2, get],
      [5, sellIt],
      [4, pass],
      [4, calm],
      [1, advance],
      [1, heal],
    ],
  },
  {
    name: 'crowds without a lease',
    opening: (random) => [
      hinderHere('heartbeat', 'request', 'lost'),
      { kind: 'pass', ms: random.pick([2_000, 2_300]) },
      hinderHere('read', 'answer', 'held'),
      ...(random.chance(0.5) ? [hinderHere('registration', 'request', 'lost')] : []),
      ...(random.chance(0.5) ? [getIt, getIt, calm(random), sellIt(random), calm(random), getIt] : []),
    ],
    weights: [
      [8, getHere],
      [4, sellIt],
      [5, message('deliver', readRequest)],
      [4, message('deliver', readResponse)],
      [4, calm],
      [1, pass],
      [1, advance],
    ],
  },
  {
    name: 'responses to reads are late and out of order',
    opening: () => [hinderHere('read', 'answer', 'held')],
    weights: [
      [8, getHere],
      [3, get],
      [4, sellIt],
      [3, sell],
      [4, message('deliver', readRequest)],
      [6, message('deliver', readResponse)],
      [6, calm],
      [1, advance],
      [1, restartOwner],
    ],
  },
  {
    name: 'a key is invalidated while it loads, and its version floor is evicted',
    opening: (random) => [
      hinderHere('read', 'answer', 'held'),
      getIt,
      { kind: 'deliver', which: 0, of: readRequest },
      sellIt(random),
      ...(random.chance(0.5) ? [{ kind: 'calm' } as const, getIt, { kind: 'calm' } as const] : []),
      { kind: 'sell', names: ['fox'], mode: 'strict', present: true },
      { kind: 'calm' },
      { kind: 'sell', names: ['owl'], mode: 'strict', present: true },
      { kind: 'calm' },
      { kind: 'deliver', which: 0, of: readResponse },
    ],
    weights: [
      [8, getHere],
      [3, sell],
      [2, sellIt],
      [4, message('deliver', readResponse)],
      [2, message('deliver', readRequest)],
      [6, calm],
      [1, advance],
    ],
  },
  {
    name: 'a load outlives the lease',
    opening: (random) => [
      hinderHere('heartbeat', 'request', 'lost'),
      { kind: 'pass', ms: random.pick([1_300, 1_500, 1_700]) },
      hinderHere('read', 'answer', 'held'),
      getIt,
      { kind: 'calm' },
      hinderHere('DELETE', 'request', 'lost'),
      sellIt(random),
      { kind: 'pass', ms: random.pick([500, 700, 800]) },
    ],
    weights: [
      [6, getHere],
      [1, sellIt],
      [4, calm],
      [4, message('deliver', readResponse)],
      [1, pass],
    ],
  },
  {
    name: 'a registration is slow',
    opening: (random) => [
      ...held,
      hinderHere('heartbeat', 'request', 'lost'),
      hinderHere('DELETE', 'request', 'lost'),
      ...(random.chance(0.5) ? [sellIt(random)] : []),
      { kind: 'pass', ms: 2_300 },
      hinderHere('registration', 'answer', 'held'),
      hinderHere('read', 'answer', 'held'),
      { kind: 'hinder', frontend: mainFrontend, traffic: { what: 'heartbeat', leg: 'request' }, how: 'held' },
      { kind: 'advance', ms: 500 },
      getIt,
      { kind: 'deliver', which: 0, of: readRequest },
      sellIt(random),
    ],
    weights: [
      [6, getHere],
      [3, sellIt],
      [4, calm],
      [3, message('deliver', readResponse)],
      [3, message('deliver', { what: 'registration', leg: 'answer' })],
      [3, message('deliver', { what: 'heartbeat', leg: 'request' })],
      [1, pass],
      [1, heal],
    ],
  },
  {
    name: 'DELETEs are late and one overtakes another',
    opening: (random) => [
      ...held,
      hinderHere('DELETE', random.pick(['request', 'answer']), 'held'),
      ...(random.chance(0.5) ? [hinderHere('heartbeat', 'answer', 'lost')] : []),
      sellIt(random),
      sellIt(random),
    ],
    weights: [
      [6, getHere],
      [4, sellIt],
      [5, message('deliver', { what: 'DELETE', leg: 'request' })],
      [5, message('deliver', { what: 'DELETE', leg: 'answer' })],
      [1, message('duplicate', { what: 'DELETE', leg: 'answer' })],
      [4, calm],
      [1, advance],
    ],
  },
  {
    name: 'buyers read before any invalidation has arrived',
    opening: (random) => [
      ...(random.chance(0.5) ? held : []),
      hinderHere('read', 'answer', 'held'),
      getIt,
      { kind: 'deliver', which: 0, of: readRequest },
      hinderHere('DELETE', 'request', 'held'),
      sellInBackground,
    ],
    weights: [
      [8, getAsBuyer],
      [2, getHere],
      [4, () => sellInBackground],
      [4, message('deliver', readRequest)],
      [6, message('deliver', readResponse)],
      [3, calm],
      [1, message('deliver', { what: 'DELETE', leg: 'request' })],
      [1, advance],
      [1, heal],
    ],
  },
  {
    name: 'responses to heartbeats are late',
    opening: (random) => [
      ...held,
      hinderHere('DELETE', 'request', 'lost'),
      hinderHere('heartbeat', 'answer', 'held'),
      { kind: 'pass', ms: 250 },
      // Delay the heartbeat's response, but not so long that the frontend's lease renewal times out.
      { kind: 'advance', ms: 200 },
      sellIt(random),
      { kind: 'deliver', which: 0, of: heartbeatResponse },
      hinderHere('heartbeat', 'request', 'lost'),
      { kind: 'pass', ms: random.pick([1_500, 1_800, 1_850, 1_900]) },
      getIt,
    ],
    weights: [
      [6, getHere],
      [3, sellIt],
      [5, pass],
      [2, (random) => ({ kind: 'pass', ms: random.pick([1_300, 1_600]) })],
      [1, calm],
      [1, message('deliver', heartbeatResponse)],
      [1, advance],
    ],
  },
  {
    name: 'the owner restarts, with another lease than before',
    opening: (random) => [
      ...(random.chance(0.4) ? longerLeaseThanBefore : []),
      ...held,
      ...(random.chance(0.7) ? [hinderHere('heartbeat', 'request', 'lost')] : []),
      { kind: 'restart owner', leaseMs: random.pick([1_000, 1_000, 2_000]) },
    ],
    weights: [
      [6, getHere],
      [2, get],
      [4, sellIt],
      [4, pass],
      [2, calm],
      [1, restartOwner],
      [1, heal],
      [1, message('duplicate')],
    ],
  },
  {
    name: 'sessions are lost and begun again',
    opening: () => held,
    weights: [
      [6, getHere],
      [2, get],
      [5, sellIt],
      [4, pass],
      [3, calm],
      [3, cut],
      [2, pause],
      [3, heal],
      [2, () => ({ kind: 'pass', ms: 2_300 })],
      [2, message('drop')],
      [2, message('duplicate')],
      [1, restartFrontend],
    ],
  },
  {
    name: 'a long run with many reads and sales',
    stepsMax: 600,
    opening: () => [],
    weights: [
      [30, get],
      [20, getHere],
      [10, sell],
      [30, message('deliver')],
      [4, message('duplicate')],
      [2, message('drop')],
      [10, calm],
      [3, advance],
      [3, pass],
      [1, cut],
      [1, pause],
      [2, heal],
      [0.5, restartOwner],
      [0.5, restartFrontend],
    ],
  },
  {
    name: 'the lease expires by the owner’s fast clock',
    setup: { fastClock: 'owner' },
    opening: (random) => [...held, { kind: 'pass', ms: 500 }, cutHere, sellIt(random), { kind: 'pass', ms: 1_500 }],
    weights: [
      [1, getHere],
      [1, () => ({ kind: 'pass', ms: 50 })],
    ],
  },
  {
    name: 'expired entries are served while they reload',
    opening: (random) => [
      getThrough('service')(random),
      getThrough('user route')(random),
      { kind: 'pass', ms: 600 },
      ...(random.chance(0.6) ? [random.pick<Step>([cutHere, { kind: 'pause', frontend: mainFrontend }])] : []),
    ],
    weights: [
      [8, getThrough('service', 'user route')],
      [3, sellIt],
      [6, pass],
      [1, advance],
      [1, heal],
    ],
  },
  {
    name: 'a group is invalidated while its key loads',
    opening: (random) => [
      hinderHere('read', 'answer', 'held'),
      getIt,
      calm(random),
      sellGroup,
      calm(random),
      ...(random.chance(0.5) ? [getIt] : []),
    ],
    weights: [
      [8, getHere],
      [2, () => sellGroup],
      [4, message('deliver', readResponse)],
      [4, calm],
    ],
  },
  {
    name: 'the application stores values late and out of order',
    opening: (random) => [
      hinderHere('read', 'answer', 'held'),
      hinderHere('DELETE', 'request', 'held'),
      ...[1, 2].flatMap(() => [getThrough('cache-manager')(random), calm(random), sellInBackground]),
    ],
    weights: [
      [8, getThrough('cache-manager')],
      [4, () => sellInBackground],
      [6, calm],
      [4, message('deliver', readResponse)],
      [1, message('deliver', { what: 'DELETE', leg: 'request' })],
    ],
  },
  {
    name: 'a value from before the first lease arrives late',
    opening: (random) => [
      hinderHere('registration', 'request', 'held'),
      hinderHere('read', 'answer', 'held'),
      { kind: 'restart frontend', frontend: mainFrontend, crashes: false },
      getThrough('route', 'cache-manager', 'cache-manager')(random),
      { kind: 'calm' },
      sellIt(random),
      message('deliver', random.pick([readResponse, registration]))(random),
    ],
    weights: [
      [4, getThrough('route', 'cache-manager')],
      [4, calm],
      [3, message('deliver', registration)],
      [2, message('deliver', readResponse)],
    ],
  },
  {
    name: 'a partition lasts for several leases',
    opening: (random) => [
      { kind: 'cut', frontend: mainFrontend, direction: random.pick(['to', 'to', 'from', 'both']) },
      ...(random.chance(0.6) ? [{ kind: 'restart frontend', frontend: mainFrontend, crashes: true } as const] : []),
    ],
    weights: [
      [2, getHere],
      [4, sellIt],
      [4, pass],
    ],
  },
  {
    name: 'a duplicate of a registration arrives after its session has ended',
    opening: (random) => [
      // With one subscriber, each run of the owner gives out the same grant.
      { kind: 'hinder', frontend: frontends[1], traffic: registration, how: 'lost' },
      hinderHere('registration', 'request', 'held'),
      restartSameOwner,
      { kind: 'pass', ms: 300 },
      { kind: 'duplicate', which: 0, of: registration },
      { kind: 'calm' },
      ...held,
      ...random.pick<readonly Step[]>([
        [cutHere, sellIt(random), { kind: 'pass', ms: 2_400 }],
        [restartSameOwner, sellIt(random), { kind: 'advance', ms: 2_400 }],
      ]),
      { kind: 'heal' },
    ],
    weights: [
      [6, getHere],
      [1, sellIt],
      [4, pass],
    ],
  },
  {
    name: 'the response to a heartbeat arrives in the next session',
    setup: { appliesLateResponses: true },
    opening: (random) => [...held, ...registeredAgain, message('deliver', heartbeatResponse)(random)],
    weights: [
      [4, getHere],
      [2, sellIt],
      [4, message('deliver', heartbeatResponse)],
      [2, calm],
      [1, pass],
    ],
  },
  {
    name: 'a DELETE arrives after the owner has restarted',
    opening: () => [
      hinderHere('DELETE', 'request', 'held'),
      sellInBackground,
      ...registeredAgain,
      { kind: 'deliver', which: 0, of: { what: 'DELETE', leg: 'request' } },
    ],
    weights: [
      [6, getHere],
      [2, calm],
      [1, pass],
    ],
  },
];

import type { Step } from './step.js';
import {
  calm,
  cutHere,
  frontends,
  getHere,
  getThrough,
  heartbeatResponse,
  held,
  hinderHere,
  mainFrontend,
  message,
  pass,
  readResponse,
  registeredAgain,
  registration,
  restartSameOwner,
  sellInBackground,
  sellIt,
  type Theme,
} from './theme.js';

/** Themes in which a session begins or ends while messages are under way. */
export const sessionThemes: readonly Theme[] = [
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

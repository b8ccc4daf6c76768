import { Prng } from '../../src/testing/simulation/prng.js';
import type { Blueprint, Route } from './application.js';
import type { Visit } from './browser.js';
import { modes, type OpenSource } from './modes.js';
import { bindings, handlers, surroundings, type Platform } from './variations.js';

/** The applications that run with one configuration of the cache. */
interface Scenario {
  readonly fastPath: boolean;
  readonly mode: string;
  readonly open: OpenSource;
  readonly blueprints: readonly Blueprint[];
  readonly stepSeed: number;
}

/** A request, and the changes that precede it. */
interface Step {
  readonly changesBanner: boolean;
  readonly writes: boolean;
  readonly visit: Visit;
  /** Whether the request is sent twice concurrently. */
  readonly isDoubled: boolean;
}

const routesPerApplication = 8;
const stepsPerRoute = 7;

const requestHeaders: readonly Visit['headers'][] = [{ cookie: 'session=1' }, { 'accept-language': 'de' }];

/** Returns a function that picks the choices in turn from a random start, so that few picks cover all of them. */
function inTurn<T>(prng: Prng, choices: readonly T[]): () => T {
  let offset = prng.integer(0, choices.length - 1);
  return () => choices[offset++ % choices.length] as T;
}

/** Generates the applications for one mode: a plain one, and two with something around their routes. */
function blueprintsFor(platform: Platform, prng: Prng, nextSurrounding: () => string): readonly Blueprint[] {
  const nextHandler = inTurn(prng, Object.keys(handlers));
  return ['nothing', nextSurrounding(), nextSurrounding()].map((surrounding) => ({
    platform,
    surrounding,
    routes: Array.from({ length: routesPerApplication }, (_, offset) => ({
      path: `toys${offset}`,
      handler: nextHandler(),
      binding: prng.chance(0.5) ? 'alone' : prng.pick(Object.keys(bindings)),
    })),
  }));
}

export function isChangedOutside({ surrounding }: Blueprint, { handler, binding }: Route): boolean {
  const isChanged = surroundings[surrounding]?.changesBody === true || handlers[handler]?.changesBody === true;
  return isChanged || bindings[binding]?.outer !== undefined;
}

export function scenariosFor(platform: Platform, seed: number): readonly Scenario[] {
  const prng = new Prng(seed);
  const available = Object.keys(surroundings).filter((name) => (surroundings[name]?.only ?? platform) === platform);
  return [true, false].flatMap((fastPath) => {
    const nextSurrounding = inTurn(prng, available.slice(1));
    return Object.entries(modes).map(([mode, open]) => ({
      fastPath,
      mode,
      open,
      blueprints: blueprintsFor(platform, prng, nextSurrounding),
      stepSeed: prng.integer(0, 2 ** 31),
    }));
  });
}

export function stepsFor(blueprint: Blueprint, route: Route, prng: Prng): readonly Step[] {
  const tenantHeader = handlers[route.handler]?.tenantHeader;
  const conditions = [
    undefined,
    '$tag',
    '$tag',
    '$tag',
    '"other", $tag',
    isChangedOutside(blueprint, route) ? '*' : '"other"',
  ];
  return Array.from({ length: stepsPerRoute }, () => ({
    changesBanner: prng.chance(0.4),
    writes: prng.chance(0.2),
    visit: {
      method: prng.chance(0.1) ? 'HEAD' : 'GET',
      path: route.path,
      headers: {
        ...(prng.chance(0.2) && prng.pick(requestHeaders)),
        ...(tenantHeader && { [tenantHeader]: prng.pick(['ann', 'bob']) }),
      },
      condition: prng.pick(conditions),
    },
    isDoubled: prng.chance(0.2),
  }));
}

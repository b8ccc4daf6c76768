import { Prng } from '../../src/testing/prng.js';
import type { Blueprint, Route } from './application.js';
import type { Visit } from './browser.js';
import { modes, type OpenSource } from './modes.js';
import { addressHeader, bindings, handlers, office, street, surroundings, type Platform } from './variations.js';

/** The applications that run with one configuration of the cache. */
interface Scenario {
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
  /** The same request, from the same visitor or the other one, if it is sent twice concurrently. */
  readonly double: Visit | undefined;
}

const routesPerApplication = 8;
const stepsPerRoute = 7;

const requestHeaders: readonly Visit['headers'][] = [{ cookie: 'session=1' }, { 'accept-language': 'de' }];

/** Returns a function that picks the choices in turn from a random start, so that few picks cover all of them. */
function inTurn<T>(prng: Prng, choices: readonly T[]): () => T {
  let offset = prng.integer(0, choices.length - 1);
  return () => choices[offset++ % choices.length] as T;
}

/** Generates the applications for one mode: a plain one, and four with something around their routes. */
function blueprintsFor(platform: Platform, prng: Prng, nextSurrounding: () => string): readonly Blueprint[] {
  const nextHandler = inTurn(prng, Object.keys(handlers));
  return ['nothing', ...Array.from({ length: 4 }, nextSurrounding)].map((surrounding) => ({
    platform,
    surrounding,
    routes: Array.from({ length: routesPerApplication }, (_, offset) => ({
      path: `toys${offset}`,
      handler: nextHandler(),
      binding: prng.chance(0.5) ? 'alone' : prng.pick(Object.keys(bindings)),
    })),
  }));
}

export function scenariosFor(platform: Platform, seed: number): readonly Scenario[] {
  const prng = new Prng(seed);
  const available = Object.keys(surroundings).filter((name) => (surroundings[name]?.only ?? platform) === platform);
  const nextSurrounding = inTurn(prng, available.slice(1));
  return Object.entries(modes).map(([mode, open]) => ({
    mode,
    open,
    blueprints: blueprintsFor(platform, prng, nextSurrounding),
    stepSeed: prng.integer(0, 2 ** 31),
  }));
}

export function stepsFor(route: Route, prng: Prng): readonly Step[] {
  const tenantHeader = handlers[route.handler]?.tenantHeader;
  const conditions = [undefined, '$tag', '$tag', '$tag', '"other", $tag', '"other"', '*'];
  const fromAnyone = (visit: Visit): Visit => ({
    ...visit,
    headers: { ...visit.headers, [addressHeader]: prng.pick([office, street]) },
  });
  return Array.from({ length: stepsPerRoute }, () => {
    const visit: Visit = {
      method: prng.chance(0.1) ? 'HEAD' : 'GET',
      path: route.path,
      headers: {
        ...(prng.chance(0.2) && prng.pick(requestHeaders)),
        ...(tenantHeader && { [tenantHeader]: prng.pick(['ann', 'bob']) }),
      },
      condition: prng.pick(conditions),
    };
    return {
      changesBanner: prng.chance(0.4),
      writes: prng.chance(0.2),
      visit: fromAnyone(visit),
      double: prng.chance(0.3) ? fromAnyone(visit) : undefined,
    };
  });
}

import 'reflect-metadata';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres, type TestServer } from '@quorumkit/leader/internal/testing';

import { keyOf, startApplication, type Blueprint, type Route } from '../test/differential/application.js';
import { Browser, type Page, type Visit } from '../test/differential/browser.js';
import { modes, withoutCache, type Source } from '../test/differential/modes.js';
import { bindings, handlers, outside, surroundings, type Platform } from '../test/differential/variations.js';
import { Prng } from './testing/simulation/prng.js';

const seed = Number(process.env['CACHE_DIFFERENTIAL_SEED'] ?? 1);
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

function isChangedOutside({ surrounding }: Blueprint, { handler, binding }: Route): boolean {
  const isChanged = surroundings[surrounding]?.changesBody === true || handlers[handler]?.changesBody === true;
  return isChanged || bindings[binding]?.outer !== undefined;
}

/**
 * Removes what may differ: the headers of the connection and the cache's own. If the body can change outside the cache,
 * the ETag and the 304 must be the framework's too.
 */
function comparable({ status, headers, body, isRevalidated }: Page, plain: Page, isStrict: boolean): object {
  const { date: _date, age: _age, 'cache-status': _status, etag, 'cache-control': cacheControl, ...others } = headers;
  const isDefault = plain.headers['cache-control'] === undefined && /^(private, )?no-cache$/.test(cacheControl ?? '');
  return { status, body, ...others, ...(!isDefault && { cacheControl }), ...(isStrict && { etag, isRevalidated }) };
}

/** Sends the same requests and writes to the application with and without a cache. Returns the number of hits. */
async function compare(blueprint: Blueprint, source: Source, prng: Prng): Promise<number> {
  const plainSource = withoutCache();
  const [plainApp, cachedApp] = [
    await startApplication(blueprint, plainSource),
    await startApplication(blueprint, source),
  ];
  const [plain, cached] = [new Browser(await plainApp.getUrl()), new Browser(await cachedApp.getUrl())];
  let hits = 0;
  try {
    for (const route of blueprint.routes) {
      const isStrict = isChangedOutside(blueprint, route);
      const tenantHeader = handlers[route.handler]?.tenantHeader;
      const conditions = [undefined, '$tag', '$tag', '$tag', '"other", $tag', isStrict ? '*' : '"other"'];
      for (let step = 0; step < stepsPerRoute; step++) {
        if (prng.chance(0.4)) outside.banner += 1;
        if (prng.chance(0.2))
          await Promise.all([plainSource.write(keyOf(route), plainApp), source.write(keyOf(route), cachedApp)]);
        const visit: Visit = {
          method: prng.chance(0.1) ? 'HEAD' : 'GET',
          path: route.path,
          headers: {
            ...(prng.chance(0.2) && prng.pick(requestHeaders)),
            ...(tenantHeader && { [tenantHeader]: prng.pick(['ann', 'bob']) }),
          },
          condition: prng.pick(conditions),
        };
        const visits = prng.chance(0.2) ? [visit, visit] : [visit];

        const [expected, pages] = await Promise.all([
          plain.visit(visit),
          Promise.all(visits.map((each) => cached.visit(each))),
        ]);

        const where = { surrounding: blueprint.surrounding, route, step, visit };
        for (const page of pages)
          expect({ where, page: comparable(page, expected, isStrict) }).toEqual({
            where,
            page: comparable(expected, expected, isStrict),
          });
        hits += pages.filter(({ headers }) => headers['cache-status']?.includes('; hit')).length;
      }
    }
    return hits;
  } finally {
    for (const browser of [plain, cached]) browser.close();
    await Promise.all([plainApp.close(), cachedApp.close()]);
    await source.close?.();
  }
}

let server: TestServer | undefined;

beforeAll(async () => {
  if (hasPostgres) server = await startPostgres({ settings: ['fsync=off'] });
}, 60_000);
afterAll(() => server?.dispose());

describe.each(['Express', 'Fastify'] as const)('an application on %s', (platform) => {
  const prng = new Prng(seed);
  const available = Object.keys(surroundings).filter((name) => (surroundings[name]?.only ?? platform) === platform);

  describe.each([true, false])('with fastPath: %s', (fastPath) => {
    const nextSurrounding = inTurn(prng, available.slice(1));

    for (const [mode, open] of Object.entries(modes)) {
      const blueprints = blueprintsFor(platform, prng, nextSurrounding);
      const steps = new Prng(prng.integer(0, 2 ** 31));

      (mode !== 'followPostgres' || hasPostgres ? it : it.skip)(
        `sends the same responses with and without the cache, in the mode ${mode}`,
        async () => {
          try {
            for (const blueprint of blueprints)
              expect(await compare(blueprint, await open({ fastPath }, server?.url ?? ''), steps)).toBeGreaterThan(0);
          } catch (error) {
            const replay = `CACHE_DIFFERENTIAL_SEED=${seed} npx jest libs/cache/src/differential.integration.spec.ts`;
            throw new Error(`Seed ${seed}: ${String(error)}\nReplay: ${replay}`, { cause: error });
          }
        },
        120_000,
      );
    }
  });
});

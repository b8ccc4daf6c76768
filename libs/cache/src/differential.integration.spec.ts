import 'reflect-metadata';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';

import { keyOf, startApplication, type Blueprint } from '../test/differential/application.js';
import { Browser, type Page } from '../test/differential/browser.js';
import { withoutCache, type Source } from '../test/differential/modes.js';
import { scenariosFor, stepsFor } from '../test/differential/scenarios.js';
import { outside } from '../test/differential/variations.js';
import { Prng } from './testing/prng.js';

const seed = Number(process.env['CACHE_DIFFERENTIAL_SEED'] ?? 1);

/** Removes what may differ: the headers of the connection and the cache's own. */
function comparable({ status, headers, body, isRevalidated }: Page, plain: Page): object {
  const { date: _date, age: _age, 'cache-status': _status, 'cache-control': cacheControl, ...others } = headers;
  const isDefault = plain.headers['cache-control'] === undefined && /^(private, )?no-cache$/.test(cacheControl ?? '');
  return { status, body, isRevalidated, ...others, ...(!isDefault && { cacheControl }) };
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
      for (const [step, { changesBanner, writes, visit, double }] of stepsFor(route, prng).entries()) {
        if (changesBanner) outside.banner += 1;
        if (writes)
          await Promise.all([plainSource.write(keyOf(route), plainApp), source.write(keyOf(route), cachedApp)]);
        const visits = double ? [visit, double] : [visit];

        const [expected, pages] = await Promise.all([
          Promise.all(visits.map((each) => plain.visit(each))),
          Promise.all(visits.map((each) => cached.visit(each))),
        ]);

        const where = { surrounding: blueprint.surrounding, route, step, visits };
        const shown = (all: Page[]) => all.map((page, offset) => comparable(page, expected[offset] as Page));
        expect({ where, pages: shown(pages) }).toEqual({ where, pages: shown(expected) });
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
  for (const { mode, open, blueprints, stepSeed } of scenariosFor(platform, seed)) {
    (mode !== 'followPostgres' || hasPostgres ? it : it.skip)(
      `sends the same responses with and without the cache, in the mode ${mode}`,
      async () => {
        const steps = new Prng(stepSeed);
        try {
          for (const blueprint of blueprints)
            expect(await compare(blueprint, await open(server?.url ?? ''), steps)).toBeGreaterThan(0);
        } catch (error) {
          const replay = `CACHE_DIFFERENTIAL_SEED=${seed} npx jest libs/cache/src/differential.integration.spec.ts`;
          throw new Error(`Seed ${seed}: ${String(error)}\nReplay: ${replay}`, { cause: error });
        }
      },
      120_000,
    );
  }
});

import { Prng } from '../../src/testing/prng.js';
import { keyOf, startApplication, type Blueprint, type Route } from '../differential/application.js';
import { withoutCache, type Source } from '../differential/modes.js';
import { scenariosFor, stepsFor } from '../differential/scenarios.js';
import { outside } from '../differential/variations.js';
import type { Script, Session } from './session.js';

/** Returns a script for each application of the differential test. */
export function generated(
  seed: number,
  { isCached, hasDatabase }: Record<'isCached' | 'hasDatabase', boolean>,
): Script[] {
  return (['Express', 'Fastify'] as const)
    .flatMap((platform) => scenariosFor(platform, seed))
    .filter(({ mode }) => hasDatabase || mode !== 'followPostgres')
    .flatMap(({ mode, open, blueprints, stepSeed }) =>
      blueprints.map((blueprint, offset): Script => async (session, databaseUrl) => {
        const source = isCached ? await open(databaseUrl) : withoutCache();
        session.defer(() => source.close?.());
        session.where = { seed, mode, platform: blueprint.platform, surrounding: blueprint.surrounding };
        await run(session, blueprint, source, new Prng(stepSeed + offset));
      }),
    );
}

async function run(session: Session, blueprint: Blueprint, source: Source, prng: Prng): Promise<void> {
  const app = await startApplication(blueprint, source);
  session.defer(() => app.close());
  session.connect(await app.getUrl());
  outside.banner = 0;
  const select = (route: Route): void => {
    session.where = { ...session.where, ...route };
  };
  // Hits are recorded before the first write, because writes can pause a route for some time.
  for (const route of blueprint.routes) {
    select(route);
    await session.browse(route.path);
  }
  for (const route of blueprint.routes) {
    select(route);
    for (const { changesBanner, writes, visit } of stepsFor(route, prng)) {
      if (changesBanner) outside.banner += 1;
      if (writes) await source.write(keyOf(route), app);
      await session.visit(visit);
    }
  }
}

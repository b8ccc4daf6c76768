import 'reflect-metadata';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { fileURLToPath } from 'node:url';
import { hasPostgres, startPostgres, startStandby, type TestServer } from '@toystore/harness';

import { plantedBuild } from '../planted-build.js';
import { attempt, scenarios } from '../scenarios/scenarios.js';

const library = fileURLToPath(new URL('../../../../libs/cache', import.meta.url));

(hasPostgres ? describe : describe.skip)(
  'the scenario tests of followPostgres, run against a build with an injected bug',
  () => {
    let server: TestServer;
    const servers = () => ({ ...server, startStandby: () => startStandby(server) });

    beforeAll(async () => {
      server = await startPostgres({ settings: ['fsync=off'] });
    });
    afterAll(() => server?.dispose());

    it.each(
      scenarios.flatMap((scenario) => scenario.bugs.map((bug) => [bug[1], scenario.title, scenario, bug] as const)),
    )('fail if the code `%s` is mutated, in the scenario where %s', async (_, __, scenario, bug) => {
      const build = await plantedBuild(library, bug);

      await expect(attempt(scenario, build, servers())).rejects.toMatchObject({ code: 'ERR_ASSERTION' });
    });
  },
);

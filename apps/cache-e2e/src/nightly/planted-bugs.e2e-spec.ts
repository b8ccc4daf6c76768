import 'reflect-metadata';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres, startStandby, type TestServer } from '@quorumkit/leader/internal/testing';
import { fileURLToPath } from 'node:url';

import { plantedBuild } from '../planted-build.js';
import { attempt, traps } from '../traps/traps.js';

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

    it.each(traps.flatMap((trap) => trap.bugs.map((bug) => [bug[1], trap.title, trap, bug] as const)))(
      'fail if the code `%s` is mutated, in the scenario where %s',
      async (_, __, trap, bug) => {
        const build = await plantedBuild(library, bug);

        await expect(attempt(trap, build, servers())).rejects.toMatchObject({ code: 'ERR_ASSERTION' });
      },
    );
  },
);

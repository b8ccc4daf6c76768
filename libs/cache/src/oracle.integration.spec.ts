import 'reflect-metadata';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';

import { namesOf } from '../test/oracle/combinations.js';
import { platforms } from '../test/oracle/deployment.js';
import { modes } from '../test/oracle/modes.js';
import { runOracle } from '../test/oracle/oracle.js';

const seed = Number(process.env['CACHE_ORACLE_SEED'] ?? 1);

for (const mode of namesOf(modes))
  (mode !== 'followPostgres' || hasPostgres ? describe : describe.skip)(`a cache in the mode ${mode}`, () => {
    let server: TestServer | undefined;

    beforeAll(async () => {
      if (mode === 'followPostgres') server = await startPostgres({ settings: ['fsync=off'] });
    });
    afterAll(() => server?.dispose());

    it.each([...platforms])(
      'on %s serves a value only to a caller with the same inputs, and only while nothing that its load read has changed',
      async (platform) => {
        const results = await runOracle({ mode, platform, seed, databaseUrl: server?.url ?? '' });

        const failures = results.filter((violations) => violations.length > 0);
        const summary = `${failures.length} of ${results.length} combinations failed.`;
        const replay = `Replay: CACHE_ORACLE_SEED=${seed} npx jest libs/cache/src/oracle -t '${mode} on ${platform}'`;
        if (failures.length > 0) throw new Error([summary, replay, ...failures.flat().sort()].join('\n'));
        expect(results.length).toBeGreaterThan(50);
      },
      300_000,
    );
  });

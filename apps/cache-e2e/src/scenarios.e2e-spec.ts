import 'reflect-metadata';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import * as cache from '@quorumkit/cache';
import { attempt, scenarios } from './scenarios/scenarios.js';
import * as postgres from '@quorumkit/cache/postgres';
import { hasPostgres, startPostgres, startStandby, type TestServer } from '@toystore/harness';

(hasPostgres ? describe : describe.skip)('a cache that is invalidated by PostgreSQL writes (followPostgres)', () => {
  let server: TestServer;
  const servers = () => ({ ...server, startStandby: () => startStandby(server) });

  beforeAll(async () => {
    server = await startPostgres({ settings: ['fsync=off'] });
  });
  afterAll(() => server?.dispose());

  it.each(scenarios.map((scenario) => [scenario.title, scenario] as const))(
    'serves no stale response and fails no write when %s',
    async (_, scenario) => {
      await expect(attempt(scenario, { ...cache, ...postgres }, servers())).resolves.toBeUndefined();
    },
  );
});

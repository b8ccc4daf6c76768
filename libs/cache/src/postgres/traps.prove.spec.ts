import 'reflect-metadata';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres, startStandby, type TestServer } from '@quorumkit/leader/testing';
import { fileURLToPath } from 'node:url';

import * as cache from '../index.js';
import { attributionTraps } from '../trials/postgres/attribution-traps.js';
import { barrierTraps } from '../trials/postgres/barrier-traps.js';
import { plantedBuild } from '../trials/postgres/planted-build.js';
import { schemaTraps } from '../trials/postgres/schema-traps.js';
import { TestBed, type Build } from '../trials/postgres/test-bed.js';
import type { Trap } from '../trials/postgres/trap.js';
import * as postgres from './index.js';

const library = fileURLToPath(new URL('../..', import.meta.url));
const traps = [...barrierTraps, ...attributionTraps, ...schemaTraps];

(hasPostgres ? describe : describe.skip)('following PostgreSQL', () => {
  let server: TestServer;

  beforeAll(async () => {
    server = await startPostgres({ settings: ['fsync=off'] });
  });
  afterAll(() => server?.dispose());

  async function attempt(trap: Trap, build: Build) {
    const bed = await TestBed.open(build, { ...server, startStandby: () => startStandby(server) });
    await trap.run(bed).finally(() => bed.close());
  }

  it.each(traps.map((trap) => [trap.title, trap] as const))('keeps its guarantee when %s', async (_, trap) => {
    await expect(attempt(trap, { ...cache, ...postgres })).resolves.toBeUndefined();
  });

  it.each(traps.flatMap((trap) => trap.bugs.map((bug) => [bug[1], trap.title, trap, bug] as const)))(
    'fails with a bug planted at `%s` when %s',
    async (_, __, trap, bug) => {
      const build = await plantedBuild(library, bug);

      await expect(attempt(trap, build)).rejects.toMatchObject({ code: 'ERR_ASSERTION' });
    },
  );
});

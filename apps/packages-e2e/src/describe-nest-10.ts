import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, it } from '@jest/globals';
import { hasPostgres } from '@toystore/harness';
import { copyFixtures, installInto } from './fresh-application.js';
import { installAhead } from './install-ahead.js';
import { expectQuickStartToFailOver, writeQuickStart } from './quick-start.js';
import { run } from './run.js';

/** The settings that `nest new` of version 10 generates. `commonjs` implies the module resolution `node10`. */
const compilerOptions = {
  module: 'commonjs',
  target: 'ES2021',
  declaration: true,
  emitDecoratorMetadata: true,
  experimentalDecorators: true,
  allowSyntheticDefaultImports: true,
  skipLibCheck: true,
  outDir: 'dist',
};

/** Tests the leader package alongside one release of NestJS 10, which npm must accept without `--legacy-peer-deps`. */
export function describeNest10(version: string, place: () => { folder: string; libraries: readonly string[] }): void {
  let application: string;
  beforeAll(
    installAhead(async () => {
      const { folder, libraries } = place();
      application = join(folder, `nest-${version}`);
      const nest = ['common', 'core', 'platform-express', 'platform-fastify'].map(
        (name) => `@nestjs/${name}@${version}`,
      );
      await installInto(application, {}, [
        ...[...nest, '@nestjs/schedule@4', '@nestjs/config@3', 'reflect-metadata@0.1', 'rxjs@7', 'pg@8'],
        ...['typescript@5.1', '@types/node@20.3'],
        ...libraries.filter((tarball) => !tarball.includes('quorumkit-cache-')),
      ]);
      copyFixtures('nest10', join(application, 'src'));
      await writeQuickStart(application);
      await writeFile(join(application, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
      await run(application, 'npx', 'tsc');
    }),
  );

  it('runs a group on Express and Fastify that forwards requests, serves a script, and steps down before modules close', async () => {
    const seen = await run(application, process.execPath, 'dist/members.js');

    expect(JSON.parse(seen)).toEqual({
      responses: [JSON.stringify({ load: 1, onLeader: true, hasLostPort: false })],
      isPaused: true,
      isRegistered: true,
      shutdown: ['deposed', 'database closed'],
      secondModule: 'InvalidOptionsError',
    });
  });

  (hasPostgres ? it : it.skip)('runs the quick start, whose job moves when the leader is killed', async () => {
    await expectQuickStartToFailOver(application);
  });
}

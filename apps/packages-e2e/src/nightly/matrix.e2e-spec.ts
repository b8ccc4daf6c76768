import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, it } from '@jest/globals';
import { hasPostgres } from '@toystore/harness';
import { counterProgram, expectThreeToCountTogether, expectCountSurvivesKill } from '../counting.js';
import { describeOtherOrms } from '../following-postgres/describe-following-postgres.js';
import { compile, installInto, installWithYarn, packLibraries, readText, replaceOnce } from '../fresh-application.js';
import { installAhead, installationsEnded } from '../install-ahead.js';
import { installOrms } from '../orm-packages.js';

let folder: string;
let libraries: readonly string[];
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'toystore-packages-'));
  libraries = await packLibraries(folder);
});
afterAll(async () => {
  await installationsEnded();
  await rm(folder, { recursive: true, force: true });
});

describe('an application with the packed leader package', () => {
  let application: string;
  let programs: string;
  beforeAll(async () => {
    const allowed = { allowScripts: { bun: true, deno: true } };
    await installInto(join(folder, 'programs'), allowed, ['@yarnpkg/cli-dist@4', 'bun@1.5', 'deno@2.9']);
    programs = join(folder, 'programs/node_modules/.bin');
    application = join(folder, 'nest12');
    const nest = ['common', 'core', 'platform-fastify', 'platform-express'].map((name) => `@nestjs/${name}@12`);
    const packages = [...nest, 'reflect-metadata@0.2', 'rxjs@7', '@types/node@26', ...libraries];
    await installInto(application, { type: 'module' }, packages);
    await mkdir(join(application, 'src'));
    await writeFile(join(application, 'src/counter.ts'), counterProgram());
    await compile(application, { skipLibCheck: true });
  });

  it("runs the manual's replicated counter example with Yarn's Plug'n'Play, without node_modules", async () => {
    const plugAndPlay = join(folder, 'plug-and-play');
    await installWithYarn(plugAndPlay, join(programs, 'yarn'), application);
    const loaded = ['--require', './.pnp.cjs', '--experimental-loader', './.pnp.loader.mjs'];

    await expectCountSurvivesKill(plugAndPlay, [process.execPath, ...loaded, 'dist/counter.js']);
  });

  it("runs three replicas of the manual's counter example on Bun", async () => {
    await expectThreeToCountTogether(application, [join(programs, 'bun'), 'dist/counter.js']);
  });

  it("runs three replicas of the manual's counter example on Deno", async () => {
    const program = readText(application, 'dist/counter.js');
    // Deno cannot listen for all the signals that NestJS subscribes to by default.
    const signals = replaceOnce(program, 'enableShutdownHooks()', "enableShutdownHooks(['SIGINT', 'SIGTERM'])");
    await writeFile(join(application, 'dist/deno.js'), signals);

    await expectThreeToCountTogether(application, [join(programs, 'deno'), 'run', '--allow-all', 'dist/deno.js']);
  });
});

(hasPostgres ? describe : describe.skip)('a cache that uses followPostgres', () => {
  const orms = (): string => join(folder, 'orms');
  beforeAll(installAhead(() => installOrms(orms(), libraries)));

  describeOtherOrms(() => ({ folder, libraries, orms: orms() }));
});

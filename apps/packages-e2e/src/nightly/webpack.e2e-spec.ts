import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasPostgres } from '@toystore/harness';
import { withApplicationOnPostgres } from '../following-postgres/application-on-postgres.js';
import { compile, copyFixtures, installInto, packLibraries } from '../fresh-application.js';
import { run } from '../run.js';

const tables = `create table prices as select 10 as price; create table stock as select 5 as quantity;
  create table visits (id int)`;

(hasPostgres ? describe : describe.skip)('an application that webpack has bundled with both packages', () => {
  let folder: string;
  let application: string;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'toystore-webpack-'));
    application = join(folder, 'application');
    const nest = ['common', 'core', 'platform-express'].map((name) => `@nestjs/${name}@11`);
    const others = ['reflect-metadata@0.2', 'rxjs@7', 'keyv@6', 'pg@8', '@types/pg@8', '@types/node@26', 'webpack@5'];
    await installInto(application, { type: 'module' }, [...nest, ...others, ...(await packLibraries(folder))]);
    const orm = join(application, 'node_modules/orm');
    await cp(join(application, 'node_modules/pg'), join(orm, 'node_modules/pg'), { recursive: true });
    await writeFile(join(orm, 'package.json'), '{}');
    await writeFile(join(orm, 'index.js'), "module.exports = require('pg');");
    copyFixtures('bundled', join(application, 'src'));
    await cp(join(application, 'src/main.ts'), join(application, 'src/main.cts'));
    await compile(application, { skipLibCheck: true });
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  async function bundle(entry: string, externals: readonly string[]): Promise<void> {
    const options = { mode: 'production', target: 'node', entry, output: { filename: 'bundle.cjs' } };
    const script = `require('webpack')({
      ...${JSON.stringify(options)},
      optimization: { minimize: false },
      externalsType: 'commonjs',
      externals: [/^@nestjs/, 'pg-native', ...${JSON.stringify(externals)}],
    }, (error, stats) => { if (error || stats.hasErrors()) throw error ?? new Error(stats.toString('errors-only')); })`;
    await run(application, process.execPath, '--input-type=commonjs', '--eval', script);
  }

  it.each([
    ['ES modules', 'bundled', './dist/main.js'],
    ['ES modules', 'external', './dist/main.js'],
    ['CommonJS', 'bundled', './dist/main.cjs'],
    ['CommonJS', 'external', './dist/main.cjs'],
  ])('runs a job and serves no stale response (%s, pg %s)', async (_, pg, entry) => {
    await bundle(entry, pg === 'external' ? ['pg'] : []);

    await withApplicationOnPostgres(application, 'dist/bundle.cjs', tables, async ({ program, sql, get, warm }) => {
      const log = await program.printed('Report written');
      await warm('/');
      await sql('insert into visits values (1)');
      const survivesOtherWrite = (await get('/')).isHit;
      await warm('/');

      await sql('update stock set quantity = 4');

      expect((await get('/')).body).toEqual({ price: 10, quantity: 4 });
      expect([survivesOtherWrite, log.includes('make pg an external')]).toEqual([pg === 'external', pg === 'bundled']);
    });
  });
});

import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { findFreeBasePort } from '@toystore/lab';

describe.each(['catalog', 'order', 'frontend'])('the bundle of %s', (service) => {
  const project = join(import.meta.dirname, '../..', service);
  let seen: { readonly modules: readonly string[]; readonly stack: string };

  beforeAll(async () => {
    const folder = await mkdtemp(join(tmpdir(), 'bundle-'));
    const port = await findFreeBasePort();
    const itself = `http://127.0.0.1:${port}`;
    const env = {
      PATH: process.env['PATH'],
      NODE_ID: 'alone',
      PORT: String(port),
      INTERNAL_PORT: String(port + 1),
      MEMBERS: `alone=${itself};1`,
      CATALOG_URL: itself,
      DATA_DIR: join(folder, service),
      CLUSTER_SECRET_FILE: join(folder, 'secret'),
    };
    const probe = [join(import.meta.dirname, 'probe-bundle.mjs'), project];
    const { stdout } = await promisify(execFile)(process.execPath, probe, { env }).finally(() =>
      rm(folder, { recursive: true }),
    );
    seen = JSON.parse(/^\{"isCurrent".*$/m.exec(stdout)?.[0] ?? stdout) as typeof seen;
  });

  it('is current after a build, and V8 takes its code cache', () => {
    expect(seen).toMatchObject({ isCurrent: true, isCodeCacheRejected: false });
  });

  it("loads nothing beside itself until it listens, but for the application's own keyv", () => {
    expect(seen.modules.filter((path) => !/\/node_modules\/@?keyv\//.test(path))).toEqual([]);
  });

  it('names source files and their lines in a stack trace', async () => {
    const source = join(project, 'src/program.ts');
    const lines = (await readFile(source, 'utf8')).split('\n');

    expect(seen.stack).toContain(`${source}:${lines.findIndex((line) => line.includes('Config(process.env')) + 1}`);
    expect(seen.stack).toContain('libs/service/src/config/read-config.ts:');
    expect(seen.stack).not.toContain('bundle/program.js');
  });
});

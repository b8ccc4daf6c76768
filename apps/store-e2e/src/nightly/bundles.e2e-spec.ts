import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findFreeBasePort } from '@toystore/lab';

describe.each(['catalog', 'order', 'frontend'])('the %s service', (service) => {
  const project = join(import.meta.dirname, '../../..', service);
  let folder: string;
  let env: NodeJS.ProcessEnv;
  let url: string;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'bundle-'));
    const port = await findFreeBasePort();
    url = `http://127.0.0.1:${port}`;
    env = {
      PATH: process.env['PATH'],
      NODE_ID: 'alone',
      PORT: String(port),
      INTERNAL_PORT: String(port + 1),
      MEMBERS: `alone=${url};1`,
      CATALOG_URL: url,
      DATA_DIR: join(folder, service),
      CLUSTER_SECRET_FILE: join(folder, 'secret'),
    };
  });
  afterAll(() => rm(folder, { recursive: true }));

  describe('as a single-file bundle', () => {
    let seen: { readonly modules: readonly string[]; readonly stack: string };

    beforeAll(async () => {
      const probe = [join(import.meta.dirname, '../probe-bundle.mjs'), project];
      const { stdout } = await promisify(execFile)(process.execPath, probe, { env });
      seen = JSON.parse(/^\{"isCurrent".*$/m.exec(stdout)?.[0] ?? stdout) as typeof seen;
    });

    it('is up to date after a build, and V8 accepts its code cache', () => {
      expect(seen).toMatchObject({ isCurrent: true, isCodeCacheRejected: false });
    });

    it('loads no module outside the bundle before it listens', () => {
      expect(seen.modules).toEqual([]);
    });

    it('shows the original source files and line numbers in a stack trace', async () => {
      const source = join(project, `src/config/${service}.config.ts`);
      const lines = (await readFile(source, 'utf8')).split('\n');

      expect(seen.stack).toContain(`${source}:${lines.findIndex((line) => line.includes('readConfig(')) + 1}`);
      expect(seen.stack).toContain(join('libs/service/src/config/read-config.ts:'));
      expect(seen.stack).not.toContain(join('bundle/program.js'));
    });
  });

  it('runs unbundled with node, and stops on SIGTERM [needs POSIX signals]', async () => {
    const main = join(project, 'dist/main.js');
    expect(await readFile(main, 'utf8')).toContain('NestFactory.create(');

    const child = spawn(process.execPath, [main], { env, stdio: 'ignore' });
    const exited = once(child, 'exit');
    try {
      let health: Response | undefined;
      while (health === undefined && child.exitCode === null)
        health = await fetch(`${url}/health/live`).catch(() => sleep(50, undefined));
      expect(health?.status).toBe(200);
    } finally {
      child.kill('SIGTERM');
    }
    expect(await exited).toEqual([0, null]);
  });
});

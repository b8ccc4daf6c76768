import { once } from 'node:events';
import { cpSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, posix } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import { copyFixtures, readText } from './fresh-application.js';
import { checkout } from './readme-programs.js';
import { run } from './run.js';

/** Modules that import every entry point, and a minified bundle of each. That of the ES modules is tree-shaken. */
const subjects = ['all.cjs', 'all.mjs', 'bundle-of-cjs.cjs', 'bundle-of-mjs.cjs'];

/** Tests that the packages, which are installed in `parent`, have only the global effects that docs/install.md lists. */
export function describeHostProcess(parent: () => string): void {
  const target = createServer((_, response) => response.setHeader('connection', 'close').end('target'));
  const proxy = createServer((_, response) => response.setHeader('connection', 'close').end('proxy'));
  proxy.on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    proxy.emit('connection', socket);
  });
  let folder: string;
  beforeAll(async () => {
    folder = join(parent(), 'host');
    copyFixtures('host', folder);
    cpSync(join(parent(), 'node_modules/undici'), join(folder, 'other-undici'), { recursive: true });
    await writeSubjects(folder);
    for (const server of [target, proxy]) await once(server.listen(0, '127.0.0.1'), 'listening');
  });
  afterAll(() => [target, proxy].forEach((server) => server.close()));

  async function importing(
    subject: string,
    { before = 'nothing', after = 'nothing', env = [] as string[] } = {},
  ): Promise<unknown> {
    const args = ['import.cjs', `./${subject}`, before, after, urlOf(target), urlOf(proxy)];
    return JSON.parse(await run(folder, 'env', 'NODE_USE_ENV_PROXY=', ...env, process.execPath, ...args));
  }

  it.each([...subjects, 'without-nest.cjs', 'without-nest.mjs'])('is unchanged by importing %s', async (subject) => {
    expect(await importing(subject)).toEqual({ changed: [], server: 'target' });
  });

  it.each(['import', 'require'])(
    'sees the exports, classes and metadata of the unbundled code with %s',
    async (how) => {
      const surfaceIn = async (place: string, format: string): Promise<object> =>
        JSON.parse(
          await run(folder, process.execPath, '--no-warnings', 'surface.cjs', place, format, ...entryPointsIn(folder)),
        );

      const bundled = await surfaceIn(folder, how);

      expect(bundled).toHaveProperty(['@quorumkit/leader LeaderModule', 'name'], 'LeaderModule');
      expect(bundled).toEqual(await surfaceIn(checkout, 'import'));
    },
  );

  it('loads an optional peer only for the entry points that are about it', async () => {
    const peersOf = async (entryPoint: string): Promise<string> => {
      const printUrls = 'registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) })';
      const script = `require('node:module').${printUrls}; require('${entryPoint}')`;
      const loaded = await run(folder, process.execPath, '--eval', script);
      const peers = ['pg', 'keyv', 'cache-manager', '@quorumkit/leader'].filter((name) => !entryPoint.startsWith(name));
      return peers.filter((name) => loaded.includes(`node_modules/${name}/`)).join();
    };
    const found: Record<string, string> = {};
    for (const entryPoint of entryPointsIn(folder)) found[entryPoint] = await peersOf(entryPoint);

    expect(Object.entries(found).filter(([, peers]) => peers !== '')).toEqual([
      ['@quorumkit/leader/postgres', 'pg'],
      ['@quorumkit/cache/cache-manager', 'keyv'],
      ['@quorumkit/cache/leader', '@quorumkit/leader'],
      ['@quorumkit/cache/postgres', 'pg'],
    ]);
  });

  it.each([
    ['Node.js', 'before', 'all.cjs'],
    ['Node.js', 'after', 'all.mjs'],
    ['the same undici', 'before', 'all.mjs'],
    ['the same undici', 'after', 'all.cjs'],
    ['another undici', 'before', 'bundle-of-cjs.cjs'],
    ['another undici', 'after', 'bundle-of-mjs.cjs'],
  ])('uses a dispatcher from %s that is set %s importing %s', async (source, when, subject) => {
    expect(await importing(subject, { [when]: source })).toEqual({ changed: [], server: 'proxy' });
  });

  it('follows NODE_USE_ENV_PROXY if Node.js supports it', async () => {
    const env = ['NODE_USE_ENV_PROXY=1', `http_proxy=${urlOf(proxy)}`, 'no_proxy=', 'NO_PROXY='];
    const server = process.allowedNodeEnvironmentFlags.has('--use-env-proxy') ? 'proxy' : 'target';

    expect(await importing('all.cjs', { env })).toMatchObject({ server });
  });

  it('imports the packages while a test environment has mocked or removed web globals', async () => {
    const steps = { before: 'replace globals', after: 'restore globals' };

    expect(await importing('all.cjs', steps)).toEqual({ changed: [], server: 'target' });
  });

  (hasPostgres ? describe : describe.skip)('with running modules', () => {
    let database: TestServer;
    beforeAll(async () => {
      database = await startPostgres();
    });
    afterAll(() => database.dispose());

    it.each(['all.cjs', 'all.mjs', 'bundle-of-mjs.cjs'])(
      'has only the documented changes, and none after closing, with %s',
      async (subject) => {
        const ports = [`${await freePort()}`, `${await freePort()}`];

        const seen = await run(folder, process.execPath, 'lifecycle.cjs', `./${subject}`, database.url, ...ports);

        const wrapped = ['pg.Client query', 'pg.Pool connect', 'require.extensions .js'];
        expect(JSON.parse(seen)).toEqual({
          raft: { started: ['open handles'], closed: [] },
          postgres: { started: ['open handles', ...wrapped], closed: [] },
        });
      },
    );
  });
}

function urlOf(server: Server): string {
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function entryPointsIn(folder: string): readonly string[] {
  return ['@quorumkit/raft', '@quorumkit/leader', '@quorumkit/cache'].flatMap((name) => {
    const { exports } = JSON.parse(readText(folder, '../node_modules', name, 'package.json')) as { exports: object };
    return Object.keys(exports).flatMap((path) => (path.endsWith('.json') ? [] : posix.join(name, path)));
  });
}

async function writeSubjects(folder: string): Promise<void> {
  const entryPoints = entryPointsIn(folder);
  const write = (subject: string, names: readonly string[], exports = ''): void => {
    writeFileSync(
      join(folder, `${subject}.cjs`),
      `module.exports = { ${names.map((name) => `...require('${name}')`).join()} };`,
    );
    writeFileSync(join(folder, `${subject}.mjs`), names.map((name) => `import '${name}';`).join('') + exports);
  };
  write('all', entryPoints, "export * from './used.mjs';");
  write(
    'without-nest',
    entryPoints.filter((name) => /raft|core/.test(name)),
  );
  const bundles = ['cjs', 'mjs'].map(
    (format) => `{
      input: 'all.${format}', platform: 'node', external: /^(@nestjs|pg$|rxjs|reflect-metadata)/,
      output: { file: 'bundle-of-${format}.cjs', format: 'cjs', minify: true, codeSplitting: false },
    }`,
  );
  writeFileSync(join(folder, 'rolldown.config.mjs'), `export default [${bundles.join()}];`);
  await run(folder, join(checkout, 'node_modules/.bin/rolldown'), '--config', 'rolldown.config.mjs');
}

import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import { compile, copyFixtures, installInto, isolatedAddPackage, readText } from '../fresh-application.js';
import { run } from '../run.js';

const dependencies = { '@nestjs/common': '11', '@nestjs/core': '11', 'reflect-metadata': '0.2', rxjs: '7' };
const loadPackages = ['node', '--eval', "require('@quorumkit/leader'); require('@quorumkit/cache')"];
/** No package manager can use this registry, so a request for one of the packages fails the installation. */
const noRegistry = 'unsupported://127.0.0.1/';
let folder: string;
let addPackage: readonly string[];
let addPackages: readonly string[];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'toystore-managers-'));
  addPackage = [process.execPath, isolatedAddPackage(folder)];
  addPackages = [...addPackage, 'leader', 'cache'];
});
afterAll(() => rm(folder, { recursive: true, force: true }));

async function write(root: string, files: Readonly<Record<string, string | object>>): Promise<void> {
  for (const [file, content] of Object.entries(files)) {
    await mkdir(dirname(join(root, file)), { recursive: true });
    await writeFile(join(root, file), typeof content === 'string' ? content : JSON.stringify(content));
  }
}

/** Installs a package manager and configures it for `root`. Returns a function that runs commands with it, as in CI. */
async function useManager(spec: string, root: string): Promise<(cwd: string, ...command: string[]) => Promise<string>> {
  await installInto(`${root}-manager`, {}, ['--ignore-scripts', spec]);
  const registry = (await run(folder, 'npm', 'config', 'get', 'registry')).trim();
  await write(root, {
    '.npmrc': `@quorumkit:registry=${noRegistry}\n`,
    '.yarnrc': `registry "${registry}"\ndisable-self-update-check true\n`,
    '.yarnrc.yml': { npmRegistryServer: registry, npmScopes: { quorumkit: { npmRegistryServer: noRegistry } } },
    [spec.startsWith('pnpm') ? 'pnpm-lock.yaml' : 'yarn.lock']: '',
  });
  const path = `${root}-manager/node_modules/.bin${delimiter}${process.env.PATH}`;
  return (cwd, ...command) => run(cwd, 'env', `PATH=${path}`, 'CI=true', ...command);
}

describe('add-package.mjs', () => {
  it.each([
    ['pnpm@10', 'pnpm exec', 'pnpm install --no-frozen-lockfile'],
    ['yarn@1', 'env', 'yarn install'],
    ['@yarnpkg/cli-dist@4', 'yarn', 'yarn install --no-immutable'],
  ])('upgrades one package and adds the others in a workspace of %s', async (spec, exec, install) => {
    const root = await mkdtemp(join(folder, 'workspace-'));
    const project = join(root, 'apps/api');
    const shell = await useManager(spec, root);
    const outdated = { '@quorumkit/raft': 'file:./vendor/quorumkit-raft-0.0.1.tgz' };
    await write(root, {
      'package.json': { private: true, ...(spec.includes('yarn') && { workspaces: ['apps/*'] }) },
      ...(spec.includes('pnpm') && { 'pnpm-workspace.yaml': 'packages: [apps/*]\n' }),
      'apps/api/package.json': { name: 'api', version: '1.0.0', dependencies: { ...dependencies, ...outdated } },
      'apps/api/vendor/package.json': { name: '@quorumkit/raft', version: '0.0.1' },
    });
    await run(join(project, 'vendor'), 'npm', 'pack');
    await shell(root, ...install.split(' '));

    await shell(project, ...addPackages);

    await shell(project, ...exec.split(' '), ...loadPackages);
    expect(readText(root, spec.includes('pnpm') ? 'pnpm-lock.yaml' : 'yarn.lock')).toContain('quorumkit-leader-');
    expect([root, project].filter((each) => existsSync(join(each, 'package-lock.json')))).toEqual([]);
  });

  it('installs complete packages into several projects at once', async () => {
    const installs = ['one', 'two', 'three'].map(async (name) => {
      const project = join(folder, name);
      await write(project, { 'package.json': {} });
      await run(project, 'env', ...addPackage, 'raft');
      return run(project, process.execPath, '--eval', "require('@quorumkit/raft')");
    });

    expect(await Promise.all(installs)).toEqual(['', '', '']);
  });

  const flag = '--experimental-vm-modules';
  it.each([
    [
      'test, test:e2e',
      { test: 'jest', 'test:e2e': 'jest --config test/jest-e2e.json', lint: 'eslint jest.config.js' },
      '',
    ],
    [undefined, { test: `node ${flag} node_modules/jest/bin/jest.js` }, ''],
    [undefined, { test: 'jest' }, `node-options=${flag}`],
    [undefined, { test: 'vitest run' }, ''],
  ])('names the scripts that start Jest without its flag for ES modules (%#)', async (named, scripts, npmrc) => {
    const project = await mkdtemp(join(folder, 'scripts-'));
    await write(project, { 'package.json': { scripts }, '.npmrc': npmrc });

    const output = await run(project, 'env', ...addPackage, 'raft');

    expect(/these scripts: (.*?)\. /.exec(output)?.[1]).toBe(named);
  });

  it('installs a dependency that was published after npm cached its list of versions', async () => {
    const [name, project, port] = ['@shop/prices', join(folder, 'cached-metadata'), await freePort()];
    const url = `http://127.0.0.1:${port}`;
    await write(project, {
      '.npmrc': `@shop:registry=${url}\n`,
      'package.json': { dependencies: { [name]: '^1.0.1' } },
      'published/package.json': { name, version: '1.0.1' },
    });
    const tarball = (await run(project, 'npm', 'pack', './published')).trim();
    const versions: Record<string, object> = { '1.0.0': { name, version: '1.0.0' } };
    const registry = createServer((request, response) => {
      response.setHeader('cache-control', 'max-age=0');
      if (request.url === `/${tarball}`) response.end(readFileSync(join(project, tarball)));
      else response.end(JSON.stringify({ name, versions }));
    });
    await once(registry.listen(port, '127.0.0.1'), 'listening');
    const ownCache = `npm_config_cache=${join(folder, 'npm-cache')}`;
    try {
      await expect(run(project, 'env', ownCache, 'npm', 'install')).rejects.toThrow('ETARGET');
      versions['1.0.1'] = { name, version: '1.0.1', dist: { tarball: `${url}/${tarball}` } };

      await run(project, 'env', ownCache, ...addPackage, 'raft');
    } finally {
      registry.close();
    }

    expect(JSON.parse(readText(project, 'node_modules', name, 'package.json'))).toEqual({ name, version: '1.0.1' });
  });

  it('adds only the cache to a pnpm project whose sibling has the leader package', async () => {
    const root = join(folder, 'siblings');
    const shell = await useManager('pnpm@10', root);
    await write(root, {
      'pnpm-workspace.yaml': 'packages: [api, worker]\n',
      'api/package.json': { dependencies },
      'worker/package.json': { dependencies },
    });
    await shell(join(root, 'worker'), ...addPackage, 'leader');

    await shell(join(root, 'api'), ...addPackage, 'cache');

    await expect(shell(join(root, 'api'), 'node', '--eval', "require('@quorumkit/cache')")).resolves.toBe('');
  });

  it.each<Record<string, string | object>>([
    { 'package.json': { packageManager: 'yarn@1.22.22', resolutions: { '@quorumkit/raft': 'file:old.tgz' } } },
    { 'package.json': {}, 'pnpm-workspace.yaml': "overrides:\n  '@quorumkit/raft': file:old.tgz\n" },
  ])('rejects an override that would keep an old tarball (%#)', async (files) => {
    const project = await mkdtemp(join(folder, 'override-'));
    await write(project, files);

    await expect(run(project, 'env', ...addPackages)).rejects.toThrow('would replace the new @quorumkit/raft');
  });
});

describe('a pnpm project with @prometheus-io/client instead of prom-client', () => {
  let project: string;
  const start = async (registry: 'passed' | 'default'): Promise<string> =>
    run(project, process.execPath, 'dist/main.js', registry, String(await freePort()));

  beforeAll(async () => {
    project = join(folder, 'metrics');
    const shell = await useManager('pnpm@10', project);
    const others = { '@prometheus-io/client': '0.16', '@types/node': '26' };
    await write(project, { 'package.json': { type: 'module', dependencies: { ...dependencies, ...others } } });
    await shell(project, ...addPackages);
    copyFixtures('metrics', join(project, 'src'));
    await compile(project, { skipLibCheck: true });
  });

  it('gets the metrics of both packages in the registry that it passes', async () => {
    const output = await start('passed');

    expect(output).toMatch(/^leader_term\{/m);
    expect(output).toMatch(/^cache_requests_total\{/m);
    expect(output).not.toContain('"metrics" option');
  });

  it('is warned by both packages if it passes no registry', async () => {
    const output = await start('default');

    expect(output).toContain('Set the "metrics" option of LeaderModule');
    expect(output).toContain('Set the "metrics" option of CoherentCacheModule');
  });
});

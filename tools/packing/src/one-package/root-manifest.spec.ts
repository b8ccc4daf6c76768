import { describe, expect, it } from '@jest/globals';
import { join } from 'node:path';
import { subset } from 'semver';
import { readManifest, workspacePackages } from '../workspace-package.js';
import { entryStubs } from './entry-stubs.js';
import { partsOf, thirdPartyOf } from './parts.js';

const root = join(import.meta.dirname, '../../../..');
const manifest = readManifest(root);
const packages = workspacePackages(root);
const needed = [...thirdPartyOf(partsOf(packages))];

describe('the root package, as installed from git', () => {
  it('declares every dependency of the bundled workspace packages, with a range that satisfies all of them', () => {
    const toWrite = needed.flatMap(([name, ranges]) => {
      const range = manifest.dependencies?.[name];
      const isTaken =
        range !== undefined && [...ranges].every((declared) => range === declared || subset(range, declared));
      return isTaken ? [] : [`"${name}": "${[...ranges].join(' and ')}" into the dependencies of /package.json`];
    });

    expect(toWrite).toEqual([]);
  });

  it('declares no dependency that the bundled workspace packages do not need', () => {
    const names = new Set(needed.map(([name]) => name));

    expect(Object.keys(manifest.dependencies ?? {}).filter((name) => !names.has(name))).toEqual([]);
  });

  it('has a module and declarations for each public entry point of the libraries, and for no internal one', () => {
    const stubs = entryStubs(packages);

    expect(stubs.get('entries/raft.js')).toBe("export * from '../libs/raft/dist/index.js';\n");
    expect(stubs.get('entries/leader/etcd.d.ts')).toBe(
      "export * from '../../libs/leader/dist/engines/etcd/index.js';\n",
    );
    expect([...stubs.keys()].filter((file) => /internal|package/.test(file))).toEqual([]);
  });
});

describe('the published packages', () => {
  const published = [...packages.values()].filter((project) => project.manifest.private !== true);

  it.each(published.map(({ folder, manifest }) => [folder, manifest] as const))(
    'have the version of the root package and no repository URL of their own: %s',
    (_, own) => {
      expect(own).toMatchObject({ version: manifest.version });
      expect(Object.keys(own).filter((key) => ['repository', 'homepage', 'bugs'].includes(key))).toEqual([]);
    },
  );
});

it.each([
  ['@quorumkit/leader', '@quorumkit/raft'],
  ['@quorumkit/cache', '@quorumkit/leader'],
])('%s requires the exact version of %s, whose internals it uses', (name, used) => {
  const { dependencies, peerDependencies } = packages.get(name)?.manifest ?? {};

  expect({ ...dependencies, ...peerDependencies }[used]).toBe(manifest.version);
});

describe.each(['@quorumkit/leader', '@quorumkit/cache'])('the manifest of %s', (name) => {
  const { dependencies = {}, peerDependencies = {}, peerDependenciesMeta = {} } = packages.get(name)?.manifest ?? {};

  it.each([
    ['reflect-metadata', '0.1.12'],
    ['rxjs', '7.2.0'],
    ['prom-client', '14.0.0'],
  ])("accepts an application's existing %s at version %s, so that no second copy is installed", (peer, version) => {
    expect(subset(version, peerDependencies[peer] ?? '0')).toBe(true);
    expect(subset(version, dependencies[peer] ?? '*')).toBe(true);
  });

  it('declares its optional third-party peer dependencies with the range *, so that no installed version conflicts', () => {
    const optional = Object.keys(peerDependenciesMeta).filter((peer) => !packages.has(peer));

    expect(optional.filter((peer) => peerDependencies[peer] !== '*')).toEqual([]);
  });
});

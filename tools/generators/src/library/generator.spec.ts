import { beforeEach, describe, expect, it } from '@jest/globals';
import { addProjectConfiguration, readJson, type Tree, writeJson } from '@nx/devkit';
import { createTreeWithEmptyWorkspace } from '@nx/devkit/testing';
import { libraryGenerator } from './generator.js';

let tree: Tree;

beforeEach(() => {
  tree = createTreeWithEmptyWorkspace({ formatter: 'none' });
  writeJson(tree, 'package.json', { version: '1.2.3' });
  writeJson(tree, 'package-lock.json', { packages: { '': {}, 'libs/service': {} } });
  writeJson(tree, 'tsconfig.json', { references: [{ path: './libs/service' }] });
  addProjectConfiguration(tree, 'service', { root: 'libs/service' });
  addProjectConfiguration(tree, 'order', { root: 'apps/order' });
  tree.write('libs/notes/README.md', '');
});

describe('the library generator', () => {
  it("registers the library with TypeScript and npm, with the workspace's version", async () => {
    await libraryGenerator(tree, { name: 'pricing' });

    expect(readJson(tree, 'tsconfig.json').references).toEqual([
      { path: './libs/service' },
      { path: './libs/pricing' },
    ]);
    expect(readJson(tree, 'package-lock.json').packages).toMatchObject({
      'libs/pricing': { name: '@toystore/pricing', version: '1.2.3' },
      'node_modules/@toystore/pricing': { resolved: 'libs/pricing', link: true },
    });
  });

  it.each([
    ['Pricing', 'lower-case letters'],
    ['libs/pricing', 'lower-case letters'],
    ['@toystore/pricing', 'starts with a letter'],
    ['service', 'the project in libs/service'],
    ['order', 'the project in apps/order'],
    ['notes', 'libs/notes already exists'],
    ['pricing-e2e', 'end-to-end tests'],
    ['dist', 'ignores folders'],
    ['testing', 'leave out folders'],
  ])('rejects the name %s, and changes nothing', async (name, reason) => {
    const changes = tree.listChanges();

    await expect(libraryGenerator(tree, { name })).rejects.toThrow(reason);

    expect(tree.listChanges()).toEqual(changes);
  });
});

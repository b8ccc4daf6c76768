import { beforeEach, describe, expect, it } from '@jest/globals';
import { addProjectConfiguration, readJson, type Tree, writeJson } from '@nx/devkit';
import { createTreeWithEmptyWorkspace } from '@nx/devkit/testing';
import { serviceGenerator } from './generator.js';

let tree: Tree;

beforeEach(() => {
  tree = createTreeWithEmptyWorkspace({ formatter: 'none' });
  writeJson(tree, 'package.json', { version: '1.2.3', dependencies: { '@nestjs/core': '^12.3.0' } });
  writeJson(tree, 'package-lock.json', { packages: { '': {}, 'libs/service': {} } });
  writeJson(tree, 'tsconfig.json', { references: [{ path: './libs/service' }] });
  addProjectConfiguration(tree, 'service', { root: 'libs/service' });
  tree.write('apps/examples/README.md', '');
});

const configOf = (name: string): string | null => tree.read(`apps/${name}/src/config/service.config.ts`, 'utf8');

describe('the service generator', () => {
  it("registers the service with TypeScript and npm, with the workspace's versions", async () => {
    await serviceGenerator(tree, { name: 'reviews' });

    const { packages } = readJson(tree, 'package-lock.json');
    expect(readJson(tree, 'tsconfig.json').references).toEqual([
      { path: './libs/service' },
      { path: './apps/reviews' },
    ]);
    expect(Object.keys(packages)).toEqual(['', 'apps/reviews', 'libs/service', 'node_modules/@toystore/reviews']);
    expect(packages['apps/reviews']).toMatchObject({
      version: '1.2.3',
      dependencies: { '@nestjs/core': '^12.3.0', '@toystore/service': '1.2.3' },
    });
  });

  it('gives each service a port and a port variable of its own', async () => {
    await serviceGenerator(tree, { name: 'reviews' });
    await serviceGenerator(tree, { name: 'gift-cards' });

    expect(configOf('reviews')).toMatch(/REVIEWS_PORT\W+default: 8200/);
    expect(configOf('gift-cards')).toMatch(/GIFT_CARDS_PORT\W+default: 8201/);
  });

  it.each([
    ['Reviews', 'lower-case letters'],
    ['../reviews', 'lower-case letters'],
    ['gift--cards', 'single dashes'],
    ['4stars', 'starts with a letter'],
    ['a'.repeat(41), 'up to 40'],
    ['service', 'the project in libs/service'],
    ['examples', 'apps/examples already exists'],
    ['reviews-e2e', 'end-to-end tests'],
    ['order-1', 'a process of the store'],
    ['watch', 'the task that rebuilds'],
    ['internal', 'INTERNAL_PORT'],
    ['dist', 'ignores folders'],
  ])('rejects the name %s, and changes nothing', async (name, reason) => {
    const changes = tree.listChanges();

    await expect(serviceGenerator(tree, { name })).rejects.toThrow(reason);

    expect(tree.listChanges()).toEqual(changes);
  });
});

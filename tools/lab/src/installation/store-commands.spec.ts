import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { installedIn } from './installed-in.js';
import { asTypedHere, commandsIn, commandsInContainer } from './store-commands.js';

describe('installedIn, which finds the application that has installed the package', () => {
  it.each([
    ['a checkout', '/home/me/toystore/tools/lab/dist/main.js', undefined],
    ['an application', '/home/me/shop/node_modules/toystore/dist/tools/lab/dist/main.js', '/home/me/shop'],
    [
      'a pnpm installation',
      '/shop/node_modules/.pnpm/toystore@1/node_modules/toystore/dist/tools/lab/dist/main.js',
      '/shop',
    ],
  ])("returns the application's folder, or undefined if there is none, for a file in %s", (_, file, folder) => {
    expect(installedIn(file)).toBe(folder);
  });
});

describe('the CLI commands suggested in a message', () => {
  const message =
    'Start it: npm run lab -- start order-1. Or npm start -- --faults, npm start, npm run client -- --clients 5';
  let folder: string;
  beforeEach(() => void (folder = temporaryFolder()));

  it('use the .cmd files on Windows, which work in both PowerShell and cmd.exe', () => {
    expect(asTypedHere(message, commandsIn(undefined, {}, 'win32'))).toBe(
      'Start it: npm.cmd run lab -- start order-1. Or npm.cmd start -- --faults, npm.cmd start, npm.cmd run client -- --clients 5',
    );
    expect(commandsIn(folder, {}, 'win32').client).toBe('toystore-client.cmd');
  });

  it.each([
    [
      'an application',
      { name: 'shop' },
      'Start it: npx toystore start order-1. Or npx toystore up --faults, npx toystore up, npx toystore-client --clients 5',
    ],
    [
      'an installation in the npx cache',
      { _npx: { packages: ['git+file:///my repo.git'] } },
      "Start it: npx 'git+file:///my repo.git' start order-1. Or npx 'git+file:///my repo.git' up --faults, npx 'git+file:///my repo.git' up, npx --package='git+file:///my repo.git' -- toystore-client --clients 5",
    ],
    [
      'an installation of several packages in the npx cache',
      { _npx: { packages: ['github:a/b', 'c'] } },
      'Start it: npx --package=github:a/b --package=c -- toystore start order-1. Or npx --package=github:a/b --package=c -- toystore up --faults, npx --package=github:a/b --package=c -- toystore up, npx --package=github:a/b --package=c -- toystore-client --clients 5',
    ],
  ])(
    'are rewritten as npx commands that match how the package was installed (%s) [needs a POSIX shell]',
    (_, manifest, expected) => {
      writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));

      expect(asTypedHere(message, commandsIn(folder, {}))).toBe(expected);
    },
  );

  it('repeat the --allow-git option that npm needs to install from git [needs a POSIX shell]', () => {
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ _npx: { packages: ['git+file:///repo.git'] } }));

    expect(commandsIn(folder, { npm_config_allow_git: 'root' }).lab).toBe('npx --allow-git=root git+file:///repo.git');
  });

  it('use docker exec when the store runs in a container', () => {
    const { lab } = commandsIn(undefined, { TOYSTORE_IMAGE: '1' });

    expect(lab).toMatch(/^docker exec \w+ toystore$/);
  });

  it.each([
    ['3f9c0a1b7d2e', '3f9c0a1b7d2e'],
    ['shop-server', 'CONTAINER'],
    ['frontend-5d8f7c9b6d-x2x4k', 'CONTAINER'],
    ['db01', 'CONTAINER'],
    ['3f9c0a1b7d2e.example.org', 'CONTAINER'],
  ])("name a container by its host name only if that is a container's id (%s)", (hostName, name) => {
    expect(asTypedHere(message, commandsInContainer(hostName))).toBe(
      `Start it: docker exec ${name} toystore start order-1. Or docker exec ${name} toystore up --faults, docker exec ${name} toystore up, docker exec ${name} node apps/client/dist/main.js --clients 5`,
    );
  });

  it('omit npx after a global installation [needs a POSIX shell]', () => {
    expect(asTypedHere(message, commandsIn(folder))).toBe(
      'Start it: toystore start order-1. Or toystore up --faults, toystore up, toystore-client --clients 5',
    );
  });

  it('are not rewritten to npx or docker commands when run from a clone of the repository [needs a POSIX shell]', () => {
    expect(asTypedHere(message)).toBe(message);
  });
});

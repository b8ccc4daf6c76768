import { describe, expect, it } from '@jest/globals';
import { typedIn } from './typed-path.js';

describe('typedIn, which finds the directory in which the user typed the command', () => {
  const underNpm = { INIT_CWD: '/home/me/lists', npm_package_json: '/store/package.json' };

  it.each([
    ['the working directory without npm', {}, '/home/me', '/home/me'],
    ['the folder where npm was called in an npm script', underNpm, '/store', '/home/me/lists'],
    [
      'the working directory of a program that an npm script started in another folder',
      underNpm,
      '/store/apps/store-e2e',
      undefined,
    ],
  ])('returns %s', (_, env, workingDirectory, folder) => {
    expect(typedIn(env, workingDirectory)).toBe(folder ?? workingDirectory);
  });
});

import { describe, expect, it } from '@jest/globals';
import { typedIn } from './typed-path.js';

describe('typedIn', () => {
  const underNpm = { INIT_CWD: '/home/me/lists', npm_package_json: '/store/package.json' };

  it.each([
    ['without npm the working directory', {}, '/home/me', '/home/me'],
    ['in an npm script the folder where npm was called', underNpm, '/store', '/home/me/lists'],
    ['in a program that an npm script started elsewhere its own', underNpm, '/store/apps/store-e2e', undefined],
  ])('returns %s', (_, env, workingDirectory, folder) => {
    expect(typedIn(env, workingDirectory)).toBe(folder ?? workingDirectory);
  });
});

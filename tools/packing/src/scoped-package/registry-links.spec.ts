import { describe, expect, it } from '@jest/globals';
import { withRegistryLinks } from './registry-links.js';

describe('withRegistryLinks', () => {
  it.each([
    ['a page of the repository', '[why](../../docs/decisions.md#fences)', '[why](REPO/docs/decisions.md#fences)'],
    ['a file next to the README', '[rules](src/core/rules.ts)', '[rules](REPO/libs/cache/src/core/rules.ts)'],
    ['a section of the page itself', '[below](#errors)', '[below](#errors)'],
    ['another site', '[Raft](https://raft.github.io)', '[Raft](https://raft.github.io)'],
  ])('links to %s', (_, link, absolute) => {
    const repository = 'https://code.example/toystore';

    expect(withRegistryLinks(`See ${link}.`, { repository, folder: 'libs/cache' })).toBe(
      `See ${absolute.replace('REPO', `${repository}/blob/main`)}.`,
    );
  });

  it('names the file in plain text if the repository has no address', () => {
    expect(withRegistryLinks('See [jobs](../../docs/jobs.md).', { repository: undefined, folder: 'libs/leader' })).toBe(
      'See jobs (`docs/jobs.md` in the repository).',
    );
  });
});

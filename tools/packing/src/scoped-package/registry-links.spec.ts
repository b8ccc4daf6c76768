import { describe, expect, it } from '@jest/globals';
import { withRegistryLinks } from './registry-links.js';

describe("withRegistryLinks, which rewrites a README's links for the npm registry", () => {
  it.each([
    ['a page of the repository', '[why](../../docs/decisions.md#fences)', '[why](REPO/docs/decisions.md#fences)'],
    ['a file next to the README', '[rules](src/core/rules.ts)', '[rules](REPO/libs/cache/src/core/rules.ts)'],
    ['a section of the page itself', '[below](#errors)', '[below](#errors)'],
    ['another site', '[Raft](https://raft.github.io)', '[Raft](https://raft.github.io)'],
  ])('produces a working link to %s', (_, link, absolute) => {
    const repository = 'https://code.example/toystore';

    expect(withRegistryLinks(`See ${link}.`, { repository, folder: 'libs/cache' })).toBe(
      `See ${absolute.replace('REPO', `${repository}/blob/main`)}.`,
    );
  });

  it("replaces a link with the file's path in plain text if no repository URL is configured", () => {
    expect(withRegistryLinks('See [jobs](../../docs/jobs.md).', { repository: undefined, folder: 'libs/leader' })).toBe(
      'See jobs (`docs/jobs.md` in the repository).',
    );
  });
});

import { describe, expect, it } from '@jest/globals';
import { read, sources } from './repository-files.js';

const namesIn = (page: string): string[] =>
  [...read(page).matchAll(/^```\w+ \[([\w-]+)\]$/gm)].map(([, name = '']) => name);

describe('the code blocks that slow tests select by name', () => {
  const listed = JSON.parse(read('apps/store-e2e/src/named-blocks.json')) as Record<string, string[]>;

  it.each(Object.entries(listed))("are on the page that the store's tests read: %s", (page, names) => {
    expect(namesIn(page)).toEqual(expect.arrayContaining(names));
  });

  it("are on the pages that the packages' tests read", () => {
    const uses = sources
      .filter((path) => /^apps\/packages-e2e\/src\/.*\.ts$/.test(path))
      .flatMap((path) => [...read(path).matchAll(/exampleIn\('([^']+)', '([^']+)'\)/g)])
      .map(([, page = '', name = '']) => ({ page, name }));

    expect(uses).not.toEqual([]);
    expect(uses.filter(({ page, name }) => !namesIn(page).includes(name))).toEqual([]);
  });
});

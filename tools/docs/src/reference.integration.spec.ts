import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

const committed = join(import.meta.dirname, '../../../docs/reference');
const generator = join(import.meta.dirname, '../dist/reference/main.js');
const read = (folder: string, page: string): string =>
  readFileSync(join(folder, page), 'utf8').replaceAll('\r\n', '\n');

describe('the generated reference in docs/reference', () => {
  const generated = mkdtempSync(join(tmpdir(), 'reference-'));

  beforeAll(() => {
    // The settings of the person who runs the generator must not appear as defaults.
    const env = { ...process.env, HOST: '::1', PORT: '9000', CURRENCY: 'EUR', COLUMNS: '40' };
    execFileSync(process.execPath, [generator, generated], { env });
  });
  afterAll(() => rmSync(generated, { recursive: true }));

  it('is up to date', () => {
    const pages = readdirSync(generated);
    expect(readdirSync(committed)).toEqual(pages);

    const stale = pages.filter((page) => read(committed, page) !== read(generated, page));

    if (stale.length > 0)
      throw new Error(`Out of date in docs/reference: ${stale.join(', ')}. Run: npx nx run docs:reference`);
  });

  it.each(['leader', 'cache', 'raft'])(
    'has a heading for every supported export of %s, and for nothing else',
    (name) => {
      const supported = JSON.parse(read(committed, '../../tools/packing/src/public-api/supported.json')) as object;
      const names = Object.entries(supported).flatMap(([entry, list]) => (entry.split('/')[1] === name ? list : []));

      const headings = read(generated, `${name}.md`).match(/(?<=^### )\w+/gm);

      expect(new Set(headings)).toEqual(new Set(names));
    },
  );

  it.each([
    ['leader', 'LeaderModule'],
    ['cache', 'CoherentCacheModule'],
  ])('starts the page of %s with %s, followed by the other modules and the decorators', (name, module) => {
    const page = read(generated, `${name}.md`);

    expect(page.match(/(?<=^### )\w+/m)?.[0]).toBe(module);
    expect(page.match(/(?<=^## ).+/gm)?.slice(0, 2)).toEqual(['Modules', 'Decorators']);
  });

  it('omits members that are marked as internal', () => {
    expect(read(generated, 'cache.md')).not.toMatch(/@internal|onlyRoutes|CachePublisher\.unsubscribe/);
  });

  it('does not contain the absolute path of the repository', () => {
    expect(read(generated, 'commands.md')).not.toContain(join(committed, '../..'));
  });
});

import { readdir, readFile } from 'node:fs/promises';
import { describe, expect, it } from '@jest/globals';

const library = new URL('../../../libs/cache/', import.meta.url);
const manual = new URL('../../../docs/cache/', import.meta.url);

/** An example between `// example: name` and `// end`, or in a code block with `[name]` after its language. */
const inCode = /^ *\/\/ example: ([\w-]+)\n([^]*?)^ *\/\/ end$/gm;
const inText = /^```ts \[([\w-]+)\]\n([^]*?)^```/gm;

async function examplesIn(file: URL, pattern: RegExp): Promise<readonly (readonly [string, string])[]> {
  const text = await readFile(file, 'utf8');
  return [...text.matchAll(pattern)].map(([, name = '', code = '']) => [name, code.replaceAll(/\s+/g, ' ').trim()]);
}

describe('the examples in the cache manual', () => {
  it('match the tested code exactly, and include every tested example', async () => {
    const folder = new URL('test/examples/', library);
    const programs = (await readdir(folder)).map((name) => new URL(name, folder));
    const specs = [new URL('src/readme.integration.spec.ts', library), ...programs];
    const run = (await Promise.all(specs.map((file) => examplesIn(file, inCode)))).flat();
    const pages = [new URL('README.md', library), ...(await readdir(manual)).map((page) => new URL(page, manual))];
    const named = (await Promise.all(pages.map((page) => examplesIn(page, inText)))).flat();

    const programOf = new Map(run);
    // Compare only the examples that `libs/cache` runs. The others need PostgreSQL, and `apps/packages-e2e` runs them.
    const written = named.filter(([name]) => programOf.has(name));
    expect(written).toEqual(written.map(([name]) => [name, programOf.get(name)]));
    expect(new Set(written.map(([name]) => name))).toEqual(new Set(programOf.keys()));
  });

  it('show the same output of the cache’s explain() method that the tests expect', async () => {
    const page = await readFile(new URL('debugging.md', manual), 'utf8');
    const [, shown = ''] = /^```json \[explain\]\n([^]*?)^```/m.exec(page) ?? [];
    const tested = await readFile(new URL('test/examples/explain.json', library), 'utf8');

    expect(JSON.parse(shown)).toEqual(JSON.parse(tested));
  });
});

import { readFileSync } from 'node:fs';

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');

/** The blocks that these tests run, by page. Most run only nightly, so `tools/docs` checks that each exists. */
const namesByPage = JSON.parse(read('apps/store-e2e/src/named-blocks.json')) as Record<string, readonly string[]>;

/** Returns the text of the page that has this code block. */
export function pageWith(name: string): string {
  const page = Object.keys(namesByPage).find((each) => namesByPage[each]?.includes(name));
  if (page === undefined) throw new Error(`Add the code block [${name}] to named-blocks.json.`);
  return read(page);
}

/** Returns the manual's code block whose opening fence names it, as in `sh [name]`. */
export function namedBlock(name: string): string {
  const blocks = [...pageWith(name).matchAll(/^```\w+ \[([\w-]+)\]\n(.*?)^```/gms)];
  const code = blocks.find(([, found]) => found === name)?.[2];
  if (code === undefined) throw new Error(`The code block [${name}] is not on the page that named-blocks.json names.`);
  return code.trim();
}

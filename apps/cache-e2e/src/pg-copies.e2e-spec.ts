import { expect, it } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

// The compiled module under test runs in a child process, because Jest replaces the module loader of Node.js.
const script = `
  const { findCopiesOfPg } = await import('./dist/postgres/tracking/pg-copies.js');
  const require = (await import('node:module')).createRequire(import.meta.url);
  const loadAgain = () => {
    for (const path in require.cache) if (/[\\\\/]pg[\\\\/]/.test(path)) delete require.cache[path];
    return require('pg').Client;
  };
  const found = new Set();
  const { stop } = findCopiesOfPg(({ Client }) => found.add(Client));
  const copies = [require('pg').Client, loadAgain(), (stop(), loadAgain())];
  console.log(copies.map((Client) => found.has(Client)).join());`;

it('findCopiesOfPg reports each copy of the pg package as soon as it is loaded, until it is stopped', () => {
  const cwd = fileURLToPath(new URL('../../../libs/cache', import.meta.url));

  const output = execFileSync(process.execPath, ['--input-type=module', '-e', script], { cwd, encoding: 'utf8' });

  expect(output.trim()).toBe('true,true,false');
});

import { cpSync, existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findFreeBasePort } from '@toystore/lab';
import { checkout } from '../readme-programs.js';
import { run, startProgram } from '../run.js';

let folder: string;
let url: string;
/** The cache folder into which npx installed the git URL. It has the same `node_modules` as after `npm install`. */
let installation: string | undefined;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'toystore-git-'));
  const repository = join(folder, 'repository');
  await commitCheckout(repository);
  url = `git+file://${repository}`;
});
afterAll(async () => {
  if (installation !== undefined) await rm(installation, { recursive: true, force: true });
  await rm(folder, { recursive: true, force: true });
});

/** Copies the checkout, including uncommitted changes, into a new repository with one commit. */
async function commitCheckout(repository: string): Promise<void> {
  const files = await run(checkout, 'git', 'ls-files', '--cached', '--others', '--exclude-standard', '-z');
  for (const file of files.split('\0').filter((name) => name !== '' && existsSync(join(checkout, name))))
    cpSync(join(checkout, file), join(repository, file));
  await run(repository, 'git', 'init', '--quiet');
  await run(repository, 'git', 'add', '--all');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  await run(repository, 'git', ...author, 'commit', '--quiet', '--message', 'checkout');
}

describe('the package installed from a git URL of this repository', () => {
  it('starts the whole store with npx in an empty folder, and prints commands that work there', async () => {
    const shop = join(folder, 'empty');
    await mkdir(shop);
    const port = await findFreeBasePort();
    const npx = ['--yes', url];

    const store = startProgram(shop, 'npx', [...npx, 'up', '--port', String(port), '--data-dir', './shop']);
    try {
      const welcome = await store.printed('Ctrl-C stops everything');
      const hinted = (what: string): string => new RegExp(`^ +(.*?) +${what}$`, 'm').exec(welcome)?.[1] ?? '';

      expect(await run(shop, 'sh', '-c', hinted('list the products'))).toContain('tux');
      expect(await run(shop, 'sh', '-c', hinted('another replica takes over the orders'))).toMatch(
        /^order-\d .* SIGKILL/,
      );
      const order = `curl --silent http://127.0.0.1:${port}/orders -d '{"name":"tux","quantity":3}'`;
      expect(await run(shop, 'sh', '-c', order)).toContain('order_number');
      await run(shop, 'sh', '-c', hinted('restart dead processes, which then catch up'));
      expect(await run(shop, 'sh', '-c', hinted('check every invariant'))).toContain(
        'Every invariant holds: 1 order on',
      );

      expect(welcome).not.toContain('npm run');
      expect(await readdir(shop)).toEqual(['shop']);
    } finally {
      await store.end('SIGINT');
    }
  });

  it('lets an application load the libraries as ES modules and as CommonJS', async () => {
    const command = await run(folder, 'npx', '--yes', `--package=${url}`, '-c', 'command -v toystore');
    installation = dirname(dirname(dirname(command.trim())));
    const application = join(folder, 'application');
    await mkdir(application);
    await symlink(join(installation, 'node_modules'), join(application, 'node_modules'));
    const names = ['leader', 'leader/testing', 'cache', 'cache/core', 'cache/testing', 'raft', 'raft/testing'];
    const specifiers = names.map((name) => `toystore/${name}`);
    const imports = specifiers.map((name, index) => `import * as m${index} from '${name}';`);
    const counts = `[${names.map((_, index) => `Object.keys(m${index}).length > 0`).join()}]`;
    await writeFile(join(application, 'esm.mjs'), `${imports.join('\n')}\nconsole.log(${counts}.every(Boolean));\n`);
    const requires = specifiers.map((name) => `Object.keys(require('${name}')).length > 0`);
    await writeFile(join(application, 'commonjs.cjs'), `console.log([${requires.join()}].every(Boolean));\n`);

    expect(await run(application, process.execPath, 'esm.mjs')).toBe('true\n');
    expect(await run(application, process.execPath, 'commonjs.cjs')).toBe('true\n');
  });
});

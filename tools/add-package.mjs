// Installs packages of this checkout into the project in the current directory, without a registry for them.
//
//   node PATH/TO/CHECKOUT/tools/add-package.mjs leader cache
//
// The tarballs are saved in the project's `vendor` folder, so that its `npm ci` also works on other machines.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
} from 'node:fs';
import { basename, join } from 'node:path';

const checkout = join(import.meta.dirname, '..');
const project = process.cwd();
/** For each package name, the libraries of this repository to install: its dependencies and the package itself. */
const folders = { leader: ['raft', 'leader'], cache: ['cache'], raft: ['raft'] };

const names = process.argv.slice(2).map((name) => name.replace('@quorumkit/', ''));
if (names.length === 0 || !names.every((name) => Object.hasOwn(folders, name)))
  fail('Name one or more of these packages: leader, cache, raft. Nothing was changed.');
if (!existsSync(join(project, 'package.json')) || realpathSync(project) === realpathSync(checkout))
  fail("Run this command in the folder that has your application's package.json. Nothing was changed.");

if (!existsSync(join(checkout, 'node_modules'))) npm(checkout, 'ci', 'Your project was not changed.');
const packed = mkdtempSync(join(checkout, 'node_modules/.packed-'));
process.on('exit', () => rmSync(packed, { recursive: true, force: true }));
const workspaces = [...new Set(names.flatMap((name) => folders[name]))].map((name) => `--workspace=libs/${name}`);
console.log('Building and packing. The first time, this takes about a minute.');
const destination = `node_modules/${basename(packed)}`;
npm(
  checkout,
  `pack --loglevel=error --pack-destination=${destination} ${workspaces.join(' ')}`,
  'Your project was not changed.',
);

mkdirSync(join(project, 'vendor'), { recursive: true });
const tarballs = readdirSync(packed).map((file) => {
  // npm does not read a tarball again if its name is already in the lockfile, so the name depends on the content.
  const digest = createHash('sha256')
    .update(readFileSync(join(packed, file)))
    .digest('hex')
    .slice(0, 8);
  const target = `./vendor/${file.replace(/\.tgz$/, `-${digest}.tgz`)}`;
  copyFileSync(join(packed, file), join(project, target));
  return target;
});
npm(project, `install --prefer-offline ${tarballs.join(' ')}`, 'The tarballs are in the vendor folder.');
console.log('Installed. package.json now refers to the tarballs in the vendor folder, so keep that folder with it.');

/** Runs npm through a shell. Callers pass only fixed words in `commandLine`, so it needs no quoting. */
function npm(cwd, commandLine, outcome) {
  const { status } = spawnSync(`npm ${commandLine}`, { cwd, shell: true, stdio: 'inherit' });
  if (status !== 0) fail(`"npm ${commandLine}" failed in ${cwd}. ${outcome}`);
}

function fail(message) {
  console.error(message);
  process.exit(1);
}

// Installs packages of this checkout into the project in the current directory, without a registry for them.
//
//   node PATH/TO/CHECKOUT/tools/add-package.mjs leader cache
//
// The tarballs are saved in the project's `vendor` folder, so that it can also be installed on other machines. They are
// installed with npm, pnpm or Yarn, according to the `packageManager` field or lockfile of the project or its workspace.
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
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const checkout = join(import.meta.dirname, '..');
const project = process.cwd();
/** For each package name, the libraries of this repository to install: its dependencies and the package itself. */
const folders = { leader: ['raft', 'leader'], cache: ['cache'], raft: ['raft'], contracts: ['contracts'] };
const managerFiles = {
  'pnpm-lock.yaml': 'pnpm',
  'yarn.lock': 'yarn',
  'package-lock.json': 'npm',
  'npm-shrinkwrap.json': 'npm',
  'pnpm-workspace.yaml': 'pnpm',
  '.yarnrc.yml': 'yarn',
};
/** An older lock is abandoned, even if another process now has its pid. */
const lockAgeMsMax = 600_000;
const unchanged = 'Your project was not changed.';

const names = process.argv
  .slice(2)
  .map((name) => Object.keys(folders).find((each) => packageOf(each) === name) ?? name);
if (names.length === 0 || !names.every((name) => Object.hasOwn(folders, name)))
  fail('Name one or more of these packages: leader, cache, raft, contracts. Nothing was changed.');
if (!existsSync(join(project, 'package.json')) || realpathSync(project) === realpathSync(checkout))
  fail("Run this command in the folder that has your application's package.json. Nothing was changed.");

const roots = [project, ...workspaceRootsAbove(project)];
const manager = roots.map(managerOf).find(Boolean) ?? 'npm';
// A cache package that was added without the leader package lacks its peer dependency (see `removeLeaderPeer`).
if (manager === 'pnpm' && names.includes('leader') && sectionOf('@quorumkit/cache')) names.push('cache');
const libraries = [...new Set(names.flatMap((name) => folders[name]))];
if (manager !== 'npm') {
  roots.forEach(rejectOverrides);
  console.log(`This project uses ${manager}.`);
  run(project, `${manager} --version`, `Check that ${manager} is installed. ${unchanged}`);
}

if (!existsSync(join(checkout, 'node_modules'))) run(checkout, 'npm ci', unchanged);
const packed = mkdtempSync(join(checkout, 'node_modules/.packed-'));
process.on('exit', () => rmSync(packed, { recursive: true, force: true }));
const workspaces = libraries.map((name) => `--workspace=libs/${name}`).join(' ');
console.log('Building and packing. The first time, this takes about a minute.');
const lock = join(checkout, 'node_modules/.packing.lock');
while (!tryLock(lock)) await sleep(200);
run(checkout, `npm pack --loglevel=error --pack-destination=node_modules/${basename(packed)} ${workspaces}`, unchanged);
rmSync(lock, { force: true });
if (manager !== 'npm' && libraries.includes('leader')) repack('leader', makeRaftPeer);
const hasLeader = libraries.includes('leader') || sectionOf('@quorumkit/leader') !== undefined;
if (manager === 'pnpm' && libraries.includes('cache') && !hasLeader) repack('cache', removeLeaderPeer);

const tarballs = new Map(libraries.map((name) => [packageOf(name), copyToVendor(tarballOf(name))]));
if (manager === 'npm') {
  run(project, `npm install ${[...tarballs.values()].join(' ')}`, 'The tarballs are in the vendor folder.');
} else {
  addDependencies(tarballs);
  installDependencies();
}
console.log('Installed. package.json now refers to the tarballs in the vendor folder, so keep that folder with it.');
adviseOnJest();

/** Jest's own error does not name the flag. */
function adviseOnJest() {
  const flag = '--experimental-vm-modules';
  if (roots.some((folder) => textOf(join(folder, '.npmrc')).includes(flag))) return;
  const scripts = Object.entries(manifestOf(project).scripts ?? {})
    .filter(([, command]) => /(^|[\s/])jest(\.js)?(\s|$)/.test(command) && !command.includes(flag))
    .map(([name]) => name);
  if (scripts.length === 0) return;
  console.log(`
The packages are ES modules, which Jest loads only from version 30.4, and only with a flag of Node.js.
Otherwise, a test that imports them fails with "Must use import to load ES Module".
In package.json, change these scripts: ${scripts.join(', ')}. Start Jest in them like this:

  node ${flag} node_modules/jest/bin/jest.js`);
}

/** Packing adds and removes files in the checkout, so concurrent runs would produce incomplete tarballs. */
function tryLock(file) {
  try {
    writeFileSync(file, String(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    if (error.code !== 'EEXIST') throw error;
    if (isAbandoned(file)) rmSync(file, { force: true });
    return false;
  }
}

function isAbandoned(lockFile) {
  try {
    const pid = Number(readFileSync(lockFile, 'utf8'));
    if (pid === process.pid || Date.now() - statSync(lockFile).mtimeMs > lockAgeMsMax) return true;
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return error.code === 'ESRCH';
  }
}

function workspaceRootsAbove(folder) {
  const parent = dirname(folder);
  if (parent === folder) return [];
  const isRoot = existsSync(join(parent, 'pnpm-workspace.yaml')) || manifestOf(parent).workspaces !== undefined;
  return [...(isRoot ? [parent] : []), ...workspaceRootsAbove(parent)];
}

function managerOf(folder) {
  const declared = /^(npm|pnpm|yarn)@/.exec(manifestOf(folder).packageManager ?? '')?.[1];
  return declared ?? Object.entries(managerFiles).find(([file]) => existsSync(join(folder, file)))?.[1];
}

/** An override would silently keep an older tarball in place of the new one. */
function rejectOverrides(folder) {
  const { resolutions, pnpm } = manifestOf(folder);
  const overridden = Object.keys({ ...resolutions, ...pnpm?.overrides });
  const yaml = /^overrides:.*(\r?\n([ #].*)?)*/m.exec(textOf(join(folder, 'pnpm-workspace.yaml')))?.[0] ?? '';
  for (const name of libraries.map(packageOf))
    if (overridden.some((key) => key.endsWith(name)) || yaml.includes(name))
      fail(
        `The "overrides" or "resolutions" in ${folder} would replace the new ${name}. Remove that entry, which is not needed, and repeat this command. ${unchanged}`,
      );
}

/**
 * @param {string} library a folder in `libs`
 * @returns {string} the name of its package
 */
function packageOf(library) {
  return manifestOf(join(checkout, 'libs', library)).name;
}

function tarballOf(library) {
  const prefix = `${packageOf(library).slice(1).replace('/', '-')}-`;
  return readdirSync(packed).find((file) => file.startsWith(prefix));
}

function repack(library, edit) {
  const unpacked = join(packed, 'package');
  run(packed, `tar -xzf ${tarballOf(library)}`, unchanged);
  editManifest(unpacked, edit);
  run(unpacked, 'npm pack --loglevel=error --ignore-scripts --pack-destination=..', unchanged);
  rmSync(unpacked, { recursive: true });
}

/** pnpm and Yarn request an ordinary dependency from the registry, even if the project has its tarball. */
function makeRaftPeer(manifest) {
  const raft = '@quorumkit/raft';
  manifest.peerDependencies[raft] = manifest.dependencies[raft];
  manifest.peerDependenciesMeta[raft] = { optional: true };
  delete manifest.dependencies[raft];
}

/** pnpm requests a missing optional peer from the registry if another project of the workspace has that package. */
function removeLeaderPeer(manifest) {
  delete manifest.peerDependencies['@quorumkit/leader'];
  delete manifest.peerDependenciesMeta['@quorumkit/leader'];
}

/** Returns the section of the project's package.json that lists a package, if any does. */
function sectionOf(name) {
  return ['dependencies', 'optionalDependencies', 'devDependencies'].find((each) => manifestOf(project)[each]?.[name]);
}

function copyToVendor(file) {
  // A tarball is not read again if its name is already in the lockfile, so the name depends on the content.
  const digest = createHash('sha256')
    .update(readFileSync(join(packed, file)))
    .digest('hex')
    .slice(0, 8);
  const target = `./vendor/${file.replace(/\.tgz$/, `-${digest}.tgz`)}`;
  mkdirSync(join(project, 'vendor'), { recursive: true });
  copyFileSync(join(packed, file), join(project, target));
  return target;
}

function addDependencies(paths) {
  editManifest(project, (manifest) => {
    for (const [name, path] of paths) {
      const section = sectionOf(name) ?? 'dependencies';
      manifest[section] = { ...manifest[section], [name]: `file:${path}` };
    }
  });
}

function installDependencies() {
  const outcome = 'package.json already refers to the tarballs in the vendor folder.';
  const lockfile = manager === 'pnpm' ? 'pnpm-lock.yaml' : 'yarn.lock';
  // Yarn 1 finds the tarballs of a workspace's project only if it runs in the root of the workspace.
  const root = roots.find((folder) => existsSync(join(folder, lockfile))) ?? roots.at(-1);
  // In CI, pnpm and Yarn do not update the lockfile by default. A variable suits all versions of Yarn, unlike a flag.
  process.env.YARN_ENABLE_IMMUTABLE_INSTALLS = 'false';
  run(root, manager === 'pnpm' ? 'pnpm install --no-frozen-lockfile' : 'yarn install', outcome);
  const locked = roots.map((folder) => textOf(join(folder, lockfile))).join('');
  if (locked !== '' && ![...tarballs.values()].every((path) => locked.includes(basename(path))))
    fail(`${manager} did not install this project. Add it to the workspace above it, and install again. ${outcome}`);
}

function editManifest(folder, edit) {
  const file = join(folder, 'package.json');
  const manifest = manifestOf(folder);
  edit(manifest);
  writeFileSync(file, `${JSON.stringify(manifest, undefined, /^[ \t]+/m.exec(textOf(file))?.[0] ?? 2)}\n`);
}

function manifestOf(folder) {
  return JSON.parse(textOf(join(folder, 'package.json')).trim() || '{}');
}

function textOf(file) {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

/** Runs a command through a shell. Callers pass only fixed words in `commandLine`, so it needs no quoting. */
function run(cwd, commandLine, outcome) {
  const { status } = spawnSync(commandLine, { cwd, shell: true, stdio: 'inherit' });
  if (status !== 0) fail(`"${commandLine}" failed in ${cwd}. ${outcome}`);
}

function fail(message) {
  console.error(message);
  process.exit(1);
}

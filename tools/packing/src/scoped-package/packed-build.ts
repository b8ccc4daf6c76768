import { execSync } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { reachableFiles } from '../reachable-files.js';

const mapComment = '//# sourceMappingURL=';
const documents = new Set(['package.json', 'README.md', 'LICENSE']);

/** Makes npm pack only the reachable files of `dist`, until {@link restoreBuild} is called. */
export function trimBuild(project: string): void {
  const files = [...reachableFiles(project)];
  ignoreOthers(project, 'dist', files);
  // Remove the source map comments: the maps are not packed, and bundlers warn about a missing one.
  for (const file of files.map((name) => join(project, name))) {
    const offset = readFileSync(file).lastIndexOf(`\n${mapComment}`);
    if (offset >= 0) keepingTimes(file, () => truncateSync(file, offset + 1));
  }
}

/** Undoes {@link trimBuild}. It changes nothing in a build that was not trimmed. */
export function restoreBuild(project: string): void {
  const dist = join(project, 'dist');
  for (const file of readdirSync(dist, { recursive: true, encoding: 'utf8' }).map((name) => join(dist, name))) {
    if (basename(file) === '.npmignore') rmSync(file);
    if (!file.endsWith('.map')) continue;
    const mapped = file.slice(0, -'.map'.length);
    if (existsSync(mapped) && !readFileSync(mapped).includes(`\n${mapComment}`))
      keepingTimes(mapped, () => appendFileSync(mapped, mapComment + basename(file)));
  }
}

/** @throws Error if npm would pack a file that no entry point reaches, or would omit one that an entry point needs */
export function checkPackedFiles(project: string): void {
  const report = execSync('npm pack --dry-run --json --ignore-scripts', { cwd: project, encoding: 'utf8' });
  const tarballs = Object.values(JSON.parse(report) as Record<string, { files: readonly { path: string }[] }>);
  const packed = new Set(tarballs.flatMap(({ files }) => files.map(({ path }) => path)));
  const reachable = reachableFiles(project);
  const problems = [
    ...[...packed].filter((file) => !reachable.has(file) && !documents.has(file)).map((file) => `unreachable: ${file}`),
    ...[...reachable].filter((file) => !packed.has(file)).map((file) => `missing: ${file}`),
  ];
  if (problems.length > 0)
    throw new Error(`${project} was not packed. Correct "files" in its package.json.\n${problems.join('\n')}`);
}

/** Writes an `.npmignore` into each subfolder, because `files` in `package.json` overrides a top-level one. */
function ignoreOthers(project: string, folder: string, files: readonly string[]): void {
  const ignored: string[] = [];
  for (const name of readdirSync(join(project, folder))) {
    const path = `${folder}/${name}`;
    const inside = files.filter((file) => file.startsWith(`${path}/`));
    if (inside.length > 0) ignoreOthers(project, path, inside);
    else if (!files.includes(path)) ignored.push(`/${name}\n`);
  }
  writeFileSync(join(project, folder, '.npmignore'), ignored.join(''));
}

/** Preserves a file's timestamps, so that the compiler does not recheck the projects that depend on it. */
function keepingTimes(file: string, change: () => void): void {
  const { atime, mtime } = statSync(file);
  change();
  utimesSync(file, atime, mtime);
}

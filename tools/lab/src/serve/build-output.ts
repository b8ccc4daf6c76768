import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { processStart } from '../supervision/process-start.js';
import { filesIn, projectFolders, unlessRemoved } from './project-files.js';

/** The file through which the Nx `watch` task notifies the `serve` tasks, in other processes, of a new build. */
const markerOf = (checkout: string): string => join(checkout, '.nx', 'last-build');

export function announceBuild(checkout: string): void {
  mkdirSync(dirname(markerOf(checkout)), { recursive: true });
  writeFileSync(markerOf(checkout), [randomUUID(), process.pid, processStart(process.pid)].join('\n'));
}

/** Whether a `watch` task that is still running has built the services. An earlier task's build may be outdated. */
export function isBuilt(checkout: string): boolean {
  const [, pid, start] = lastBuild(checkout)?.split('\n') ?? [];
  return start !== undefined && processStart(Number(pid)) === start;
}

/** A value that changes whenever a build has succeeded. */
export function lastBuild(checkout: string): string | undefined {
  return unlessRemoved(() => readFileSync(markerOf(checkout), 'utf8'));
}

/** A digest of the compiled code and the page files of an application and of all libraries. */
export function outputDigest(checkout: string, app: string): string {
  const hash = createHash('sha256');
  for (const project of projectFolders(checkout, [app])) {
    const files = [...filesIn(join(project, 'dist'), /\.js$/), ...filesIn(join(project, 'src'), /\.(html|css|svg)$/)];
    for (const file of files.sort()) hash.update(file).update(unlessRemoved(() => readFileSync(file)) ?? '');
  }
  return hash.digest('hex');
}

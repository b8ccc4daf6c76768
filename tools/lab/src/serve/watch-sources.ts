import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { announceBuild } from './build-output.js';
import { filesIn, projectFolders, servedApps, unlessRemoved } from './project-files.js';
import { pollUntil, type ServeContext } from './serve-context.js';

/**
 * Builds the services at its start and whenever their sources change, until the task is stopped.
 *
 * It compares file metadata instead of subscribing to file events. `tsc --watch` misses files that are replaced by a
 * rename, and @parcel/watcher misses the files in a folder that was moved into place on Linux.
 */
export async function watchSources({ checkout, log, signal }: ServeContext): Promise<void> {
  let built = new Map<string, string>();
  let current = built;
  const isChanged = ([project, state]: readonly [string, string]): boolean => built.get(project) !== state;

  while (await pollUntil(() => [...(current = sourceStates(checkout))].some(isChanged), signal)) {
    if (built.size > 0) log('A source file has changed. Building …');
    for (const [project] of [...current].filter(isChanged)) expireBuild(project);
    // `current` was read before the build, so a file that is saved during the build triggers another build.
    built = current;
    if (await compile(checkout)) {
      announceBuild(checkout);
      log('The build is up to date. Watching for file changes.');
    } else if (!signal.aborted) log('The build failed, so no service was started. Watching for file changes.');
  }
}

/** For each project, a text that changes when one of its source files is written, replaced, added or removed. */
function sourceStates(checkout: string): Map<string, string> {
  const stateOf = (file: string): string => {
    const stats = unlessRemoved(() => statSync(file));
    return [file, stats?.ino, stats?.size, stats?.mtimeMs, stats?.ctimeMs].join();
  };
  return new Map(
    projectFolders(checkout, servedApps(checkout)).map((project) => {
      const files = [
        join(checkout, 'tsconfig.base.json'),
        ...filesIn(project, /\.json$/, { recursive: false }),
        ...filesIn(join(project, 'src'), /(?<!\.spec)\.(ts|html|css|svg)$/),
      ];
      return [project, files.map(stateOf).join('\n')];
    }),
  );
}

/**
 * Makes the compiler compare the contents of a project's files. `tsc -b` skips a project whose sources are older than
 * its last build, which is wrong for a file that was saved during that build, or moved into place from a backup.
 */
function expireBuild(project: string): void {
  for (const file of filesIn(join(project, 'dist'), /\.tsbuildinfo$/)) unlessRemoved(() => utimesSync(file, 1, 1));
}

async function compile(checkout: string): Promise<boolean> {
  const projects = servedApps(checkout).map((app) => `apps/${app}/tsconfig.lib.json`);
  const compiler = spawn(process.execPath, ['node_modules/typescript7/bin/tsc', '-b', ...projects], {
    cwd: checkout,
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  const [code] = (await once(compiler, 'exit')) as [number | null];
  return code === 0;
}

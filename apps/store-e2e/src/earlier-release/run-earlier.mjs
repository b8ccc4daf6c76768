import { existsSync, writeFileSync } from 'node:fs';
import { register } from 'node:module';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';

/** `EARLIER_RELEASE` is the folder in which `EarlierRelease` has installed the earlier release. */
const { EARLIER_RELEASE: folder = '', DATA_DIR: dataDir = '' } = process.env;
const run = join(folder, 'runs', basename(dataDir));

// This file also contains the resolve hook, so Node.js loads it again in the hooks thread.
if (isMainThread && existsSync(run)) register(import.meta.url);
// A service of the tested release would skip its bundle if it saw this file among the options.
delete process.env.NODE_OPTIONS;

/** Resolves a service's entry point to that of the earlier release. */
export function resolve(specifier, context, nextResolve) {
  const [, app] = /\/apps\/(\w+)\/(?:bundle|dist)\/main\.js$/.exec(specifier) ?? [];
  if (context.parentURL !== undefined || app === undefined) return nextResolve(specifier, context);
  writeFileSync(run, 'loaded');
  return nextResolve(pathToFileURL(join(folder, 'release/apps', app, 'dist/main.js')).href, context);
}

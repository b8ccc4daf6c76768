import { existsSync, writeFileSync } from 'node:fs';
import { register } from 'node:module';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';

/** The folder of an `EarlierRelease`. */
const { EARLIER_RELEASE: folder = '', DATA_DIR: dataDir = '' } = process.env;
const run = join(folder, 'runs', basename(dataDir));

// The same file has the hook, which Node.js runs in a thread of its own.
if (isMainThread && existsSync(run)) register(import.meta.url);

/**
 * In place of a service's entry point, the one of the earlier release is loaded; any other program gets the packages of
 * that release.
 */
export function resolve(specifier, context, nextResolve) {
  const [, app] = /\/apps\/(\w+)\/(?:bundle|dist)\/main\.js$/.exec(specifier) ?? [];
  if (context.parentURL === undefined && app !== undefined)
    return nextResolve(released(`apps/${app}/dist/main.js`), context);
  if (specifier.startsWith('@quorumkit/') && !context.parentURL.startsWith(released('')))
    return nextResolve(specifier, { ...context, parentURL: released('program.js') });
  return nextResolve(specifier, context);
}

function released(file) {
  writeFileSync(run, 'loaded');
  return pathToFileURL(join(folder, 'release', file)).href;
}

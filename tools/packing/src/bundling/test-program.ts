import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

// This path and the next resolve correctly whether this file runs from `src` or from `dist`.
const bundler = fileURLToPath(new URL('../../dist/bundling/write-test-program.js', import.meta.url));
/** Bundles are written inside `node_modules`, so that they can resolve the packages that they do not contain. */
const folder = fileURLToPath(new URL('../../../../node_modules/.cache/test-programs', import.meta.url));

/**
 * Bundles a compiled Nest program that a test starts many times, and resolves to the bundle's path. Loading the
 * program's modules one by one takes most of its startup time.
 *
 * @param release - A folder with the `@quorumkit` packages to use instead of this checkout's. It receives the bundle.
 */
export async function bundleTestProgram(program: URL, release = ''): Promise<string> {
  // Programs of different projects can have the same name.
  const name = `${basename(program.pathname, '.js')}-${hash('sha256', program.href).slice(0, 8)}`;
  const file = join(release || folder, `${name}.mjs`);
  await promisify(execFile)(process.execPath, [bundler, fileURLToPath(program), file, release]);
  return file;
}

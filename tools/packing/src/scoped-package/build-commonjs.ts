import { execFileSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Builds a library again as CommonJS into `dist/cjs`, for applications and test runners that cannot load ES modules.
 * The normal build skips this step, because only packing needs it.
 *
 * @returns whether the project has a CommonJS build
 */
export function buildCommonJs(root: string, folder: string): boolean {
  const project = join(root, folder, 'tsconfig.cjs.json');
  if (!existsSync(project)) return false;
  const target = join(root, folder, 'dist/cjs');
  rmSync(target, { recursive: true, force: true });
  execFileSync(process.execPath, [join(root, 'node_modules/typescript7/bin/tsc'), '-p', project], { stdio: 'inherit' });
  writeFileSync(join(target, 'package.json'), `${JSON.stringify({ type: 'commonjs' })}\n`);
  return true;
}

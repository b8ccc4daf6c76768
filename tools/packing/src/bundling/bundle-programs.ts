import { join } from 'node:path';
import { areInputsUnchanged, bundleFiles, readCodeCache } from '@toystore/service/launch';

export const bundledProjects = ['apps/frontend', 'apps/order', 'apps/catalog', 'tools/lab', 'libs/toy-list'];

/**
 * Bundles the compiled programs that have changed, or that another version of Node.js has bundled. The bundler is loaded
 * only if there are any.
 */
export async function bundlePrograms(root: string): Promise<void> {
  const changed = bundledProjects.filter((folder) => !isBundleCurrent(join(root, folder)));
  if (changed.length === 0) return;
  const { writeBundle } = await import('./write-bundle.js');
  await Promise.all(changed.map((folder) => writeBundle(root, folder)));
}

function isBundleCurrent(project: string): boolean {
  return areInputsUnchanged(project) && readCodeCache(join(project, bundleFiles.codeCache)) !== undefined;
}

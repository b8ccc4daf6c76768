import { join } from 'node:path';
import { areInputsUnchanged } from '@toystore/service/launch';

export const bundledProjects = ['apps/frontend', 'apps/order', 'apps/catalog', 'tools/lab', 'libs/toy-list'];

/** Bundles the compiled programs that have changed. The bundler is loaded only if there are any. */
export async function bundlePrograms(root: string): Promise<void> {
  const changed = bundledProjects.filter((folder) => !areInputsUnchanged(join(root, folder)));
  if (changed.length === 0) return;
  const { writeBundle } = await import('./write-bundle.js');
  await Promise.all(changed.map((folder) => writeBundle(root, folder)));
}

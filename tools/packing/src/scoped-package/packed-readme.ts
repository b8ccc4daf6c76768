import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readManifest } from '../workspace-package.js';
import { withRegistryLinks } from './registry-links.js';

/** Where the original README is kept during packing. `spec` is the only folder of `dist` that is not packed. */
const backupPath = 'dist/spec/README.md';

/** Replaces a project's README with the version for the registry, until {@link restoreReadme} is called. */
export function writeRegistryReadme(root: string, folder: string): void {
  const readme = join(root, folder, 'README.md');
  const text = readFileSync(readme, 'utf8');
  const repository = readManifest(root).repository?.url.replace(/^git\+|\.git$/g, '');
  mkdirSync(dirname(join(root, folder, backupPath)), { recursive: true });
  copyFileSync(readme, join(root, folder, backupPath));
  writeFileSync(readme, withRegistryLinks(text, { repository, folder }));
}

export function restoreReadme(root: string, folder: string): void {
  const backup = join(root, folder, backupPath);
  if (existsSync(backup)) renameSync(backup, join(root, folder, 'README.md'));
}

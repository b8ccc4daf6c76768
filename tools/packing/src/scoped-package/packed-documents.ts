import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { publishedExports, readManifest } from '../workspace-package.js';
import { withRegistryLinks } from './registry-links.js';

/** Where the originals are kept during packing. `spec` is the only folder of `dist` that is not packed. */
const backupFolder = 'dist/spec';

/** Replaces a project's README with the version for the registry, until {@link restoreDocuments} is called. */
export function writeRegistryReadme(root: string, folder: string): void {
  const repository = readManifest(root).repository?.url.replace(/^git\+|\.git$/g, '');
  const text = readFileSync(join(root, folder, 'README.md'), 'utf8');
  replace(join(root, folder), 'README.md', withRegistryLinks(text, { repository, folder }));
}

/** Leaves only the published entry points in a project's `package.json`, until {@link restoreDocuments} is called. */
export function writeRegistryManifest(project: string): void {
  const manifest = readManifest(project);
  const published = { ...manifest, exports: publishedExports(manifest) };
  replace(project, 'package.json', `${JSON.stringify(published, undefined, 2)}\n`);
}

export function restoreDocuments(project: string): void {
  for (const name of ['README.md', 'package.json']) {
    const backup = join(project, backupFolder, name);
    if (existsSync(backup)) renameSync(backup, join(project, name));
  }
}

function replace(project: string, name: string, text: string): void {
  mkdirSync(join(project, backupFolder), { recursive: true });
  copyFileSync(join(project, name), join(project, backupFolder, name));
  writeFileSync(join(project, name), text);
}

import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bundleFiles } from '@toystore/service/launch';
import { bundledProjects } from '../bundling/bundle-programs.js';
import { isNestApplication, launcher, launcherFile } from '../bundling/entry-points.js';
import { reachableFiles } from '../reachable-files.js';
import { isQuorumkit, type WorkspacePackage, workspacePackages } from '../workspace-package.js';
import { entryStubs } from './entry-stubs.js';
import { partsOf } from './parts.js';
import { withRelativeImports } from './relative-imports.js';

/** The files that are left out of the package. Only the web pages that the frontend serves remain in `src`. */
const leftOut = [
  /\.tsbuildinfo$/,
  /\.map$/,
  /\/dist\/spec\//,
  /^tools\/lab\/dist\/serve\//,
  /\/trials\//,
  /\/src\/.*\.ts$/,
  /\/testing\//,
];

/**
 * Copies the built projects into `dist`, with the same folder layout as in the checkout, so that relative paths between
 * them still work. An installation of this repository consists only of that folder.
 */
export function assemble(root: string): void {
  const target = join(root, 'dist');
  const parts = partsOf(workspacePackages(root));
  const byName = new Map(parts.map((part) => [part.manifest.name, part]));

  rmSync(target, { recursive: true, force: true });
  for (const file of parts.flatMap((part) => filesOf(root, part))) {
    mkdirSync(dirname(join(target, file)), { recursive: true });
    if (/\.(js|d\.ts)$/.test(file)) {
      const text = readFileSync(join(root, file), 'utf8').replace(/\n\/\/# sourceMappingURL=.*\s*$/, '\n');
      writeFileSync(join(target, file), withRelativeImports(text, { file, parts: byName }));
    } else cpSync(join(root, file), join(target, file));
  }
  for (const folder of bundledProjects) {
    for (const file of Object.values(bundleFiles)) cpSync(join(root, folder, file), join(target, folder, file));
    // The list of a bundle's input files is used to detect an outdated bundle. An installed package is never rebuilt,
    // so the list is left empty.
    writeFileSync(join(target, folder, bundleFiles.inputs), '[]');
    if (!isNestApplication(join(root, folder))) continue;
    // Containers start `dist/main.js`, so replace that file too with the script that launches the bundle.
    renameSync(join(target, folder, 'dist/main.js'), join(target, folder, 'dist/main.unbundled.js'));
    for (const file of [`${folder}/${launcherFile}`, `${folder}/dist/main.js`]) {
      const text = withRelativeImports(launcher('../dist/main.unbundled.js'), { file, parts: byName });
      writeFileSync(join(target, file), text);
    }
  }
  for (const [file, text] of entryStubs(byName)) {
    mkdirSync(dirname(join(target, file)), { recursive: true });
    writeFileSync(join(target, file), text);
  }
  writeFileSync(join(target, 'package.json'), `${JSON.stringify({ type: 'module' })}\n`);
  cpSync(join(root, 'data/toys.csv'), join(target, 'data/toys.csv'));
}

function filesOf(root: string, { folder, manifest }: WorkspacePackage): readonly string[] {
  if (isQuorumkit(manifest)) return [...reachableFiles(join(root, folder))].map((file) => `${folder}/${file}`);
  return ['dist', 'src', 'preload']
    .map((name) => `${folder}/${name}`)
    .filter((path) => existsSync(join(root, path)))
    .flatMap((path) =>
      readdirSync(join(root, path), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => join(entry.parentPath, entry.name).slice(join(root, '/').length)),
    )
    .filter((file) => !leftOut.some((pattern) => pattern.test(file)));
}

import { isBuiltin } from 'node:module';
import { join, posix, relative } from 'node:path';
import { rolldown } from 'rolldown';
import { fileFor, publishedExports, readManifest } from '../workspace-package.js';

/** The folder of the chunks, which hold the code that several entry points share. */
export const chunksFolder = 'chunks';

/**
 * Bundles a package's compiled entry points. Each module is in one file, so all entry points share its classes and its
 * state.
 *
 * @returns the code of each file, by its path in the project
 * @throws Error if the package imports one that it does not declare
 */
export async function bundlePackage(project: string): Promise<ReadonlyMap<string, string>> {
  const manifest = readManifest(project);
  const { dependencies, peerDependencies } = manifest;
  const declared = Object.keys({ ...dependencies, ...peerDependencies });
  const isExternal = (id: string): boolean => isBuiltin(id) || declared.some((name) => `${id}/`.startsWith(`${name}/`));
  const entryPoints = Object.values(publishedExports(manifest))
    .flatMap((target) => fileFor(target, 'default') ?? [])
    .filter((file) => file.endsWith('.js'));
  const build = await rolldown({
    input: Object.fromEntries(entryPoints.map((file) => [posix.relative('dist', file).replace(/\.js$/, ''), file])),
    cwd: project,
    platform: 'node',
    tsconfig: false,
    external: isExternal,
    preserveEntrySignatures: 'strict',
    optimization: { inlineConst: false },
  });
  const { output } = await build.generate({
    format: 'esm',
    // The default is the name of one of the chunk's modules, which would mislead the reader of a stack trace.
    chunkFileNames: `${chunksFolder}/shared.js`,
    keepNames: true,
    minify: false,
    minifyInternalExports: false,
    comments: { jsdoc: false, annotation: true, legal: true },
  });
  await build.close();
  const chunks = output.filter((file) => file.type === 'chunk');
  const foreign = chunks.flatMap(({ moduleIds, imports }) => [
    ...moduleIds.filter((id) => isForeign(project, id)),
    // The bundler keeps an import that it cannot resolve.
    ...imports.filter((id) => !isExternal(id) && !chunks.some(({ fileName }) => fileName === id)),
  ]);
  if (foreign.length > 0)
    throw new Error(`${project} was not packed, because it uses ${foreign[0]}. Declare that package in package.json.`);
  return new Map(chunks.map(({ fileName, code }) => [`dist/${fileName}`, code]));
}

/** The IDs of the bundler's own helpers begin with a null character. */
function isForeign(project: string, id: string): boolean {
  return !id.startsWith('\0') && relative(join(project, 'dist'), id).startsWith('..');
}

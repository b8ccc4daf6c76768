import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { promisify } from 'node:util';
import { bundleFiles, describeInput, encodeSourceLines } from '@toystore/service/launch';
import { type Plugin, rolldown } from 'rolldown';
import { bundleEntry, isNestApplication, launcher, launcherFile } from './entry-points.js';
import { packageResolution, withoutSideEffects } from './package-resolution.js';
import { sourceLinesOf } from './source-lines-of.js';

/** This relative path is valid from both `src` and `dist`. */
const compiledBundler = join(import.meta.dirname, '../../dist/bundling');

const entryId = '\0entry';

/** Bundles a compiled project and its imports into one script, and writes its V8 code cache and source line map. */
export async function writeBundle(root: string, folder: string): Promise<void> {
  const project = join(root, folder);
  const file = join(project, bundleFiles.code);
  const manifest = join(project, 'package.json');
  const { dependencies = {} } = JSON.parse(readFileSync(manifest, 'utf8')) as { dependencies?: object };
  const inputs = [
    join(root, 'node_modules/.package-lock.json'),
    manifest,
    ...readdirSync(compiledBundler).map((name) => join(compiledBundler, name)),
  ]
    .filter((path) => /\.js(on)?$/.test(path) && existsSync(path))
    .map((path) => describeInput(root, relative(root, path)));
  const build = await rolldown({
    input: entryId,
    cwd: root,
    platform: 'node',
    tsconfig: false,
    treeshake: { moduleSideEffects: [{ test: withoutSideEffects, sideEffects: false }] },
    // Third-party modules resolve their optional packages relative to the bundle.
    transform: { define: { 'import.meta.url': 'bundleUrl' } },
    plugins: [
      entryModule(project),
      packageResolution(new Set(Object.keys(dependencies))),
      modulesInPlace(root, (path) => inputs.push(describeInput(root, path))),
    ],
    onLog: (_level, { code, message }) => {
      if (code === 'UNRESOLVED_IMPORT') throw new Error(`${folder} was not bundled. Run npm install. ${message}`);
    },
  });
  const { output } = await build.generate({
    file,
    format: 'cjs',
    strict: true,
    codeSplitting: false,
    // A script that comes from a code cache cannot `import()`.
    dynamicImportInCjs: false,
    // Function and class names appear in logs, stack traces and the OpenAPI document.
    keepNames: true,
    // `asciiOnly` lets V8 store the script's text with one byte per character instead of two. Line breaks are kept,
    // because Node.js prints the whole line in which an uncaught error was thrown.
    minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
    comments: false,
    postBanner: '(function (exports, require, importMetaOf, bundleUrl) {',
    postFooter: '})',
    sourcemap: 'hidden',
    sourcemapExcludeSources: true,
  });
  await build.close();
  const [{ code, map }] = output;
  const sourceLines = sourceLinesOf(code, map?.mappings ?? '');
  const sources = (map?.sources ?? []).map((source) => relative(root, resolve(dirname(file), source ?? '')));

  // Delete the old output except `bundle/main.js`, because a supervisor may restart a service during the build.
  for (const name of [bundleFiles.inputs, ...Object.values(bundleFiles)]) rmSync(join(project, name), { force: true });
  mkdirSync(dirname(file), { recursive: true });
  if (isNestApplication(project)) writeFileSync(join(project, launcherFile), launcher('../dist/main.js'));
  writeFileSync(file, code);
  writeFileSync(join(project, bundleFiles.sourceLines), encodeSourceLines(sourceLines, sources));
  // V8 rejects a code cache that was created with different flags.
  const env = { ...process.env, NODE_OPTIONS: '' };
  await promisify(execFile)(process.execPath, [join(compiledBundler, 'write-code-cache.js'), project], { env });
  writeFileSync(join(project, bundleFiles.inputs), JSON.stringify(inputs));
}

function entryModule(project: string): Plugin {
  return {
    name: 'entry-module',
    resolveId: { filter: { id: /^\0entry$/ }, handler: () => entryId },
    load: { filter: { id: /^\0entry$/ }, handler: () => bundleEntry(project) },
  };
}

/**
 * A bundler plugin for this repository's own modules. It preserves their source maps, and their `import.meta`, with
 * which they locate their files.
 */
function modulesInPlace(root: string, onOwnModule: (path: string) => void): Plugin {
  return {
    name: 'modules-in-place',
    load: {
      filter: { id: { include: /\.js$/, exclude: [/node_modules/, /^\0/] } },
      handler(id) {
        onOwnModule(relative(root, id));
        const map = existsSync(`${id}.map`) ? readFileSync(`${id}.map`, 'utf8') : null;
        return { code: readFileSync(id, 'utf8'), map };
      },
    },
    transform: {
      filter: { code: 'import.meta.', id: { exclude: /node_modules/ } },
      // `__ownMeta()` is as long as `import.meta` and is declared after the last line, so the source map stays valid.
      handler: (code, id) => ({
        code: `${code.replaceAll('import.meta.', '__ownMeta().')}
function __ownMeta() { return importMetaOf(${JSON.stringify(relative(root, id))}); }`,
        map: null,
      }),
    },
  };
}

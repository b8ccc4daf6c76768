import { createHash } from 'node:crypto';
import { existsSync, openSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';

import { readCodeCache } from './code-cache.js';
import { nameSourcesInStacks } from './source-lines.js';

/** What the entry module of a bundle exports. Loading it starts nothing. */
interface Program {
  main(): Promise<unknown>;
}

/** A file from which a bundle was built. Its path is relative to the repository root. */
type BundleInput = readonly [path: string, modifiedMs: number, digest: string];

/** The files of a bundle, relative to the folder of its project. */
export const bundleFiles = {
  code: 'bundle/program.js',
  /** V8's code cache. A different version of Node.js ignores it, and compiles the code instead. */
  codeCache: 'bundle/program.cache',
  sourceLines: 'bundle/program.lines',
  /** The build writes this file last, so the bundle counts as missing without it. */
  inputs: 'bundle/inputs.json',
} as const;

/**
 * Runs a project from its bundle. `mainUrl` is a file one folder below the project. The compiled modules run instead
 * when they have changed since the build, or when a debugger or tracing agent needs to see them.
 */
export async function launch(mainUrl: string, importModules: () => Promise<Program>): Promise<void> {
  const project = fileURLToPath(new URL('..', mainUrl));
  const isBundled = !areModulesWanted(process) && areInputsUnchanged(project);
  const program = isBundled ? loadBundle(project).program : await importModules();
  // By default V8 optimizes undici's WebAssembly HTTP parser after a few responses, which costs more than loading the
  // program. This flag defers that until there is real load. It is set after loading, because V8 rejects a code cache
  // that was built with different flags. It is not set on untested V8 versions, which may not support it.
  if (Number.parseInt(process.versions.v8, 10) <= 14) setFlagsFromString('--wasm-tiering-budget=2000000000');
  await program.main();
}

/**
 * Whether to run the compiled modules instead of the bundle. Debuggers, `node --watch` and preloaded hooks, such as
 * tracing agents, cannot see the modules inside a bundle. The preloaded `orphan-guard.mjs` is exempt, because it
 * inspects no modules.
 */
export function areModulesWanted({ execArgv, env }: Pick<NodeJS.Process, 'execArgv' | 'env'>): boolean {
  const flags = [...execArgv, ...(env['NODE_OPTIONS'] ?? '').split(' ')];
  const seesModules = /^(--enable-source-maps|--inspect|--import|--require|-r$|--(experimental-)?loader)/;
  const isWatched = env['WATCH_REPORT_DEPENDENCIES'] !== undefined;
  return isWatched || flags.some((flag) => seesModules.test(flag) && !flag.endsWith('/orphan-guard.mjs'));
}

/** Evaluates the bundle of the project in the folder `project`. Afterwards, stack traces refer to the source files. */
export function loadBundle(project: string): { readonly program: Program; readonly script: Script } {
  const root = rootOf(project);
  const filename = join(project, bundleFiles.code);
  nameSourcesInStacks({ filename, root, readTable: currentContentOf(join(project, bundleFiles.sourceLines)) });
  const script = new Script(readFileSync(filename, 'utf8'), {
    filename,
    cachedData: readCodeCache(join(project, bundleFiles.codeCache)),
  });
  const importMetaOf = (path: string): Partial<ImportMeta> => {
    const file = join(root, path);
    return { url: pathToFileURL(file).href, filename: file, dirname: join(file, '..') };
  };
  const program = {} as Program;
  const scope = [program, createRequire(filename), importMetaOf, pathToFileURL(filename).href];
  (script.runInThisContext() as (...scope: unknown[]) => void)(...scope);
  return { program, script };
}

/** Returns a function that reads the file as it is now, even if a later build has replaced it by then. */
function currentContentOf(file: string): () => Buffer {
  if (process.platform === 'win32') {
    // Read the file now, because on Windows an open descriptor would prevent the build from replacing the file.
    const content = readFileSync(file);
    return () => content;
  }
  const descriptor = openSync(file, 'r');
  return () => readFileSync(descriptor);
}

/** Whether the project has a bundle, and every file that it was made from still has the same content. */
export function areInputsUnchanged(project: string): boolean {
  const list = join(project, bundleFiles.inputs);
  if (!existsSync(list)) return false;
  const root = rootOf(project);
  return (JSON.parse(readFileSync(list, 'utf8')) as BundleInput[]).every(([path, modifiedMs, digest]) => {
    const file = `${root}/${path}`;
    const now = statSync(file, { throwIfNoEntry: false });
    return now !== undefined && (now.mtimeMs === modifiedMs || digestOf(file) === digest);
  });
}

export function describeInput(root: string, path: string): BundleInput {
  return [path, statSync(join(root, path)).mtimeMs, digestOf(join(root, path))];
}

function digestOf(file: string): string {
  return createHash('sha256').update(readFileSync(file)).digest('base64url');
}

function rootOf(project: string): string {
  return join(project, '../..');
}

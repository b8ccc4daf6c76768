import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildInputs, copyCheckout } from '@toystore/packing/checkout-copy';
import { checkout } from './readme-programs.js';
import { run } from './run.js';

/**
 * Copies the checkout into `folder`, and returns the path of the copy's `add-package.mjs`. Packing temporarily rewrites
 * each library's README and `dist`, which other tests read at the same time.
 */
export function isolatedAddPackage(folder: string): string {
  const copy = join(folder, 'checkout');
  copyCheckout(copy, buildInputs());
  return join(copy, 'tools/add-package.mjs');
}

/** Packs the libraries with the manual's installation command, and resolves to the tarballs. */
export async function packLibraries(folder: string): Promise<readonly string[]> {
  const project = join(folder, 'added');
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{ "private": true }');
  await run(project, process.execPath, isolatedAddPackage(folder), 'leader', 'cache');
  await run(project, process.execPath, '--eval', "require('@quorumkit/leader'); require('@quorumkit/cache')");
  return readdirSync(join(project, 'vendor')).map((file) => join(project, 'vendor', file));
}

/** Creates an application outside the checkout, and installs packages from the registry and from tarballs. */
export async function installInto(
  folder: string,
  manifest: Readonly<Record<string, unknown>>,
  packages: readonly string[],
): Promise<void> {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'shop', private: true, ...manifest }));
  await run(folder, 'npm', 'install', '--no-audit', '--no-fund', ...packages);
}

/** Copies a built application and installs its dependencies with Yarn, which keeps the packages in archives. */
export async function installWithYarn(folder: string, yarn: string, application: string): Promise<void> {
  cpSync(join(application, 'dist'), join(folder, 'dist'), { recursive: true });
  const manifest = JSON.parse(readText(application, 'package.json')) as { dependencies: Record<string, string> };
  // Make the leader package use the tarball too. Otherwise, it would request a published version of the Raft package.
  const resolutions = { '@quorumkit/raft': manifest.dependencies['@quorumkit/raft'] };
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ ...manifest, resolutions }));
  writeFileSync(join(folder, 'yarn.lock'), '');
  const registry = await run(folder, 'npm', 'config', 'get', 'registry');
  writeFileSync(join(folder, '.yarnrc.yml'), `npmRegistryServer: ${registry.trim()}\nenableTelemetry: false\n`);
  await run(folder, yarn, 'install', '--no-immutable');
}

/** Compiles `src` to `dist`, as ES modules. */
export async function compile(application: string, options: Readonly<Record<string, unknown>> = {}): Promise<void> {
  const compilerOptions = {
    module: 'nodenext',
    target: 'es2023',
    strict: true,
    types: ['node'],
    rootDir: 'src',
    outDir: 'dist',
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
    ...options,
  };
  writeFileSync(join(application, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  await run(application, process.execPath, join(checkout, 'node_modules/typescript7/bin/tsc'));
}

export function copyFixtures(
  name:
    | 'blog'
    | 'both'
    | 'bridge'
    | 'bundled'
    | 'contexts'
    | 'generated'
    | 'host'
    | 'integrations'
    | 'job-transactions'
    | 'metrics'
    | 'nest11'
    | 'nest12'
    | 'transactions',
  folder: string,
): void {
  cpSync(join(checkout, 'apps/packages-e2e/fixtures', name), folder, { recursive: true });
}

/** Replaces text that must occur exactly once, so that a changed example fails instead of running partly adapted. */
export function replaceOnce(text: string, found: string, replacement: string): string {
  if (text.split(found).length !== 2) throw new Error(`"${found}" must be there once, in:\n${text}`);
  return text.replace(found, () => replacement);
}

export function readText(...path: readonly string[]): string {
  return readFileSync(join(...path), 'utf8');
}

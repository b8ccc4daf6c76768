import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The fields of a `package.json` that packing uses. */
export interface Manifest {
  readonly name: string;
  readonly private?: boolean;
  readonly version?: string;
  readonly repository?: { readonly url: string };
  readonly exports?: Readonly<Record<string, ExportTarget>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
}

/** A file, or files by condition, such as `types` and `default`. */
export type ExportTarget = string | Readonly<Record<string, string>>;

export interface WorkspacePackage {
  /** The path relative to the root, such as `libs/leader`. */
  readonly folder: string;
  readonly manifest: Manifest;
}

/** Whether this is a published `@quorumkit` library. Those have no assets, so imports reach all their files. */
export function isQuorumkit({ name }: Manifest): boolean {
  return name.startsWith('@quorumkit/');
}

/** A package's entry points, without the test support for the other projects of this repository. */
export function publishedExports({ exports = {} }: Manifest): Readonly<Record<string, ExportTarget>> {
  return Object.fromEntries(Object.entries(exports).filter(([path]) => path !== './internal/testing'));
}

/** Returns the file that an entry point has for a condition. */
export function fileFor(target: ExportTarget | undefined, condition: string): string | undefined {
  return typeof target === 'string' ? target : target?.[condition];
}

export function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
}

/** Every project below `apps`, `libs` and `tools`, by the name of its package. */
export function workspacePackages(root: string): ReadonlyMap<string, WorkspacePackage> {
  const folders = ['apps', 'libs', 'tools'].flatMap((group) =>
    readdirSync(join(root, group)).map((name) => `${group}/${name}`),
  );
  const projects = folders
    .filter((folder) => existsSync(join(root, folder, 'package.json')))
    .map((folder): WorkspacePackage => ({ folder, manifest: readManifest(join(root, folder)) }));
  return new Map(projects.map((project) => [project.manifest.name, project]));
}

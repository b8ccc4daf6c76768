import { type Dirent, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The names of the applications that have a `serve` target. */
export function servedApps(checkout: string): string[] {
  const apps = entriesOf(join(checkout, 'apps')).map(({ name }) => name);
  // The manifest is not parsed, because it may be incomplete while an editor saves it.
  return apps.filter((app) =>
    unlessRemoved(() => /"serve"\s*:/.test(readFileSync(join(checkout, 'apps', app, 'package.json'), 'utf8'))),
  );
}

/** The folders of the named applications and of all libraries. */
export function projectFolders(checkout: string, apps: readonly string[]): string[] {
  const libraries = entriesOf(join(checkout, 'libs')).filter((entry) => entry.isDirectory());
  return [
    ...apps.map((app) => join(checkout, 'apps', app)),
    ...libraries.map(({ name }) => join(checkout, 'libs', name)),
  ];
}

/** The files in `folder` whose names match. Hidden files, such as an editor's lock files, are left out. */
export function filesIn(folder: string, pattern: RegExp, { recursive = true } = {}): string[] {
  return entriesOf(folder).flatMap((entry) => {
    if (entry.name.startsWith('.')) return [];
    if (entry.isDirectory()) return recursive ? filesIn(join(folder, entry.name), pattern) : [];
    return pattern.test(entry.name) ? [join(folder, entry.name)] : [];
  });
}

/** Returns undefined if `access` fails because an editor or git has just removed the file or folder. */
export function unlessRemoved<T>(access: () => T): T | undefined {
  try {
    return access();
  } catch (error) {
    // Windows reports EPERM for a file whose deletion is pending.
    if (['ENOENT', 'ENOTDIR', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

function entriesOf(folder: string): Dirent[] {
  return unlessRemoved(() => readdirSync(folder, { withFileTypes: true })) ?? [];
}

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

export interface User {
  readonly uid: number;
  readonly gid: number;
}

const debianFolder = '/usr/lib/postgresql';

/** Debian installs PostgreSQL's programs outside the PATH. */
const postgresFolders = existsSync(debianFolder)
  ? readdirSync(debianFolder).map((version) => join(debianFolder, version, 'bin'))
  : [];

/** The environment variable `POSTGRES_BIN` selects another installation of PostgreSQL. */
export function program(name: string): string | undefined {
  const { POSTGRES_BIN, PATH = '' } = process.env;
  const folders = [...(POSTGRES_BIN ? [POSTGRES_BIN] : []), ...postgresFolders, ...PATH.split(':')];
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

/**
 * The user to run PostgreSQL and its poolers as if the tests run as root, because those programs do not run as root.
 */
export function unprivileged(): User | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (flag: string): number => Number(spawnSync('id', [flag, 'postgres'], { encoding: 'utf8' }).stdout);
  return { uid: id('-u'), gid: id('-g') };
}

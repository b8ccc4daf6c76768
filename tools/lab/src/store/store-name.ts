import { randomBytes } from 'node:crypto';
import { existsSync, linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns the name under which the toy store in `dataDir` keeps its data in PostgreSQL or etcd. It is generated
 * randomly on first use, so that two installations on one database server never share their data.
 */
export function storeNameOf(dataDir: string): string {
  const path = join(dataDir, 'store-name');
  if (!existsSync(path)) create(path, `store-${randomBytes(4).toString('hex')}`);
  return readFileSync(path, 'utf8').trim();
}

/**
 * Creates the file atomically with a hard link, because the tasks of `nx serve` start concurrently. The first task
 * wins, and no task can read a file that is still empty.
 */
function create(path: string, name: string): void {
  const draft = `${path}.${name}`;
  writeFileSync(draft, `${name}\n`);
  try {
    linkSync(draft, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  } finally {
    rmSync(draft);
  }
}

/** Returns the environment variables for keeping the logs in PostgreSQL or etcd, or none if `ENGINE` is not set. */
export function engineEnvironment(
  env: Readonly<Record<string, string | undefined>>,
  dataDir: string,
): Readonly<Record<string, string>> {
  const { ENGINE: engine, STORE_NAME: name } = env;
  if (!engine) return {};
  // Data without a `store-name` file means that the services were started directly rather than by this tool. They then
  // used their default `STORE_NAME`, which must be kept.
  const isUnnamed = !existsSync(join(dataDir, 'store-name')) && existsSync(join(dataDir, 'catalog', 'catalog.csv'));
  return { ENGINE: engine, STORE_NAME: name || (isUnnamed ? '' : storeNameOf(dataDir)) };
}

import { basename } from 'node:path';

/** The mount point of the image's volume, and the default data folder of its `toystore` command. */
export const imageDataDir = '/data';

/** What a container runs: the whole store or nothing, a catalog, or another single service. */
export type ContainerKind = 'store' | 'catalog' | 'service';

export function isInImage(env: NodeJS.ProcessEnv = process.env): boolean {
  return env['TOYSTORE_IMAGE'] !== undefined;
}

/**
 * Returns the kind of container in which `script` runs as the image's `toystore` command, which is a link to the lab's
 * main module. Returns undefined outside the image, and if that module was started by its own path.
 */
export function containerOf(script: string, env: NodeJS.ProcessEnv): ContainerKind | undefined {
  if (!isInImage(env) || basename(script) !== 'toystore') return undefined;
  // The services treat an empty variable as unset.
  const { MEMBERS: members, CATALOG_URL: catalogUrl, CATALOG_MEMBERS: catalogMembers } = env;
  if (!members && !catalogUrl && !catalogMembers) return 'store';
  return !members || members === catalogMembers ? 'catalog' : 'service';
}

import { existsSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { StoreInUseError } from '@quorumkit/leader';
import { readStoppedMember } from '@quorumkit/leader/internal';
import { type Environment, localReplicas, members, readConfig } from '@toystore/service';
import { LabError } from '../lab-error.js';
import { type MovedGroup, movedGroups } from './store-file.js';

/** The data folder of each group's member, as the systemd unit and the Compose file for three machines name it. */
export const folderNames: Readonly<Record<MovedGroup, string>> = { orders: 'order', catalog: 'catalog' };

const probeTimeoutMs = 3000;

/** Throws if a member is running on a folder in `dataDir`. */
export async function requireStoppedMembers(dataDir: string): Promise<void> {
  for (const group of movedGroups) {
    const member = await runningMemberIn(join(dataDir, folderNames[group]), group);
    if (member !== undefined) throw stillRunning(member);
  }
}

/** Describes the process that has locked the log of `group` in `folder`, if there is one. */
export async function runningMemberIn(folder: string, group: MovedGroup): Promise<string | undefined> {
  // Any other error concerns a log that is absent or damaged, which is a reason to replace it.
  const error = await readStoppedMember(folder, group).catch((cause: unknown) => cause);
  return error instanceof StoreInUseError ? `Process ${error.holder?.pid} is running on ${folder}` : undefined;
}

/** Throws if an order replica responds. On PostgreSQL or etcd, it locks no folder, and can sell on its own. */
export async function requireSilentReplicas(settings: Environment): Promise<void> {
  const { replicas } = readConfig({ replicas: members('MEMBERS', { default: localReplicas }) }, settings);
  await Promise.all(
    replicas.map(async ({ id, url }) => {
      const request = { method: 'HEAD', signal: AbortSignal.timeout(probeTimeoutMs) };
      const response = await fetch(`${url}/health/live`, request).catch(() => undefined);
      if (response?.ok) throw stillRunning(`${id} is running at ${url}`);
    }),
  );
}

function stillRunning(what: string): LabError {
  return new LabError(
    'store-exists',
    `${what}, so the old store could still accept orders. Nothing was changed. Stop all services of the store, and import again. If the store has sold since the export, export it again first.`,
  );
}

export function archivePath(dataDir: string): string {
  return join(dataDir, `replaced-${new Date().toISOString().replaceAll(':', '')}`);
}

/** Moves the members' folders into a new subfolder, and resolves to its path, or to undefined if there are none. */
export async function archiveMembers(dataDir: string): Promise<string | undefined> {
  const names = Object.values(folderNames).filter((name) => existsSync(join(dataDir, name)));
  if (names.length === 0) return undefined;
  const archive = archivePath(dataDir);
  await mkdir(archive);
  for (const name of names) await rename(join(dataDir, name), join(archive, name));
  return archive;
}

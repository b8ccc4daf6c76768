import { cpSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { freePort } from '@quorumkit/leader/testing';
import type { RunningProgram } from '@toystore/harness';
import { untilTrue } from '../counting.js';
import { readText } from '../fresh-application.js';
import { checkout } from '../readme-programs.js';
import { run, startProgram } from '../run.js';

export interface Installed {
  /** The folder that receives the copies of the examples. */
  readonly parent: string;
  readonly libraries: readonly string[];
}

/** Copies an example out of the checkout, installs it from the tarballs and builds it. */
export async function buildExample(
  name: string,
  packages: readonly string[],
  { parent, libraries }: Installed,
): Promise<string> {
  const source = join(checkout, 'apps/examples', name);
  const folder = join(parent, name);
  mkdirSync(folder);
  // Files that Git ignores are left out, because a developer may have run the example in the checkout.
  const files = await run(source, 'git', 'ls-files', '--cached', '--others', '--exclude-standard');
  for (const file of files.trim().split('\n')) cpSync(join(source, file), join(folder, file));
  const tarballs = libraries.filter((file) => packages.some((one) => basename(file).startsWith(`quorumkit-${one}-`)));
  await run(folder, 'npm', 'install', '--no-audit', '--no-fund', ...tarballs);
  await run(folder, 'npm', 'run', 'build');
  return folder;
}

export interface Instance {
  readonly id: string;
  readonly url: string;
  readonly program: RunningProgram;
}

/** Starts an example's three instances from their env files, as its README does, but on free ports. */
export async function startThree(folder: string): Promise<Instance[]> {
  const ids = ['a', 'b', 'c'];
  const ports = new Map<string, string>();
  const portIn = (id: string): string => /^PORT=(\d+)$/m.exec(readText(folder, `env/${id}.env`))?.[1] ?? '';
  for (const id of ids) ports.set(portIn(id), String(await freePort()));
  return ids.map((id) => {
    const members = /^LEADER_MEMBERS=(.+)$/m.exec(readText(folder, `env/${id}.env`))?.[1] ?? '';
    // These environment variables override the fixed ports in the example's `--env-file` with free ones.
    const settings = {
      PORT: ports.get(portIn(id)) ?? '',
      LEADER_MEMBERS: members.replaceAll(/(?<=:)\d+/g, (port) => ports.get(port) ?? ''),
    };
    const program = startProgram(folder, process.execPath, [`--env-file=env/${id}.env`, 'dist/main.js'], settings);
    return { id, url: `http://127.0.0.1:${settings.PORT}`, program };
  });
}

export async function killAll(instances: Instance[]): Promise<void> {
  await Promise.all(instances.splice(0).map(({ program }) => program.end('SIGKILL')));
}

/** Waits for a leader for which `mayKill` holds. Kills it, removes it from the list and returns it. */
export async function killLeader(
  folder: string,
  instances: Instance[],
  mayKill: (leader: Instance) => Promise<boolean> = async () => true,
): Promise<Instance> {
  const secret = /^LEADER_SECRET=(.+)$/m.exec(readText(folder, 'env/a.env'))?.[1] ?? '';
  const headers = { 'x-leader-secret': secret };
  let index = -1;
  await untilTrue(async () => {
    const statuses = instances.map(async ({ url }) => (await fetch(`${url}/leader/status`, { headers })).text());
    index = (await Promise.all(statuses)).findIndex((status) => status.includes('"role":"leader"'));
    return index >= 0 && mayKill(instances[index] as Instance);
  });
  const [leader] = instances.splice(index, 1) as [Instance];
  await leader.program.end('SIGKILL');
  return leader;
}

import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@quorumkit/leader/internal/testing';
import { JobGroup, type GroupSetup } from './job-group.js';

interface JobEngine {
  readonly name: string;
  readonly server: string | undefined;
}

/** Runs `measure` with each available log backend: embedded Raft, and PostgreSQL and etcd if they are installed. */
export async function withEngines<T>(measure: (engines: readonly JobEngine[]) => Promise<T>): Promise<T> {
  const servers = new Map<string, TestServer | undefined>([['folders', undefined]]);
  try {
    if (hasPostgres) servers.set('PostgreSQL', await startPostgres());
    if (hasEtcd) servers.set('etcd', await startEtcd());
    return await measure([...servers].map(([name, server]) => ({ name, server: server?.url })));
  } finally {
    for (const server of servers.values()) await server?.dispose();
  }
}

/** Starts a group on each log backend, measures the groups side by side, and labels each result with its backend. */
export function onEachEngine<T>(
  setupOf: (engine: string) => Omit<GroupSetup, 'server'>,
  measure: (group: JobGroup, engine: string) => Promise<T>,
): Promise<(T & { readonly name: string })[]> {
  return withEngines(async (engines) => {
    const groups = new Map<string, JobGroup>();
    try {
      for (const { name, server } of engines) groups.set(name, await JobGroup.start({ server, ...setupOf(name) }));
      return await Promise.all([...groups].map(async ([name, group]) => ({ name, ...(await measure(group, name)) })));
    } finally {
      await Promise.all([...groups.values()].map((group) => group.kill()));
    }
  });
}

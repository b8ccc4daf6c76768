import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@quorumkit/leader/internal/testing';

export interface JobEngine {
  readonly name: string;
  readonly server: string | undefined;
}

/** Runs `measure` with embedded Raft and with one server of each installed engine. */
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

import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';

export const engineNames = ['raft', 'postgres', 'etcd'] as const;
/** Where the replicated log is stored: by the replicas themselves, or in a database that the chaos run controls. */
export type EngineName = (typeof engineNames)[number];

/** Starts PostgreSQL or etcd on a free local port. Returns undefined for embedded Raft, which needs no server. */
export async function startEngineServer(engine: EngineName): Promise<TestServer | undefined> {
  if (engine === 'raft') return undefined;
  const isInstalled = engine === 'postgres' ? hasPostgres : hasEtcd;
  if (!isInstalled)
    throw new Error(
      `${engine} is not installed on this machine. Nothing was started. Debian: apt-get install postgresql etcd-server.`,
    );
  return engine === 'postgres' ? startPostgres() : startEtcd();
}

import type { TestServer } from '@quorumkit/leader/internal/testing';

export const engineNames = ['raft', 'postgres', 'etcd'] as const;
/** What keeps the log of the store: its own processes, or a server that the run starts, crashes and ends. */
export type EngineName = (typeof engineNames)[number];

/** Starts the server on a free port of this machine; undefined where the store needs none. */
export async function startEngineServer(engine: EngineName): Promise<TestServer | undefined> {
  if (engine === 'raft') return undefined;
  const { hasEtcd, hasPostgres, startEtcd, startPostgres } = await import('@quorumkit/leader/internal/testing');
  const isInstalled = engine === 'postgres' ? hasPostgres : hasEtcd;
  if (!isInstalled)
    throw new Error(
      `${engine} is not installed on this machine. Nothing was started. Debian: apt-get install postgresql etcd-server.`,
    );
  return engine === 'postgres' ? startPostgres() : startEtcd();
}

import {
  hasEtcd,
  hasPostgres,
  startEtcdCluster,
  startPostgres,
  startPostgresPair,
  type TestServer,
} from '@toystore/harness';

/** The storage of a group's log: embedded Raft, or a server that was started for the measurement. */
export interface LogEngine {
  readonly name: string;
  /** The server's URL, or undefined for embedded Raft. */
  readonly server: string | undefined;
  dispose(): Promise<void>;
}

/** Starts every available log backend: embedded Raft, and PostgreSQL and etcd if they are installed. */
export async function startLogEngines(): Promise<readonly LogEngine[]> {
  const engines: LogEngine[] = [{ name: 'Raft, three members', server: undefined, dispose: () => Promise.resolve() }];
  try {
    if (hasPostgres) {
      engines.push(serverEngine('PostgreSQL, alone', [await startPostgres()]));
      const { primary, standby } = await startPostgresPair();
      engines.push(serverEngine('PostgreSQL, synchronous standby', [primary, standby], primary.url));
    }
    if (hasEtcd) engines.push(serverEngine('etcd, three members', await startEtcdCluster(3)));
    return engines;
  } catch (error) {
    await Promise.all(engines.map((engine) => engine.dispose()));
    throw error;
  }
}

function serverEngine(
  name: string,
  servers: readonly TestServer[],
  address = servers.map(({ url }) => url).join(),
): LogEngine {
  return {
    name,
    server: address,
    async dispose() {
      await Promise.all(servers.map((server) => server.dispose()));
    },
  };
}

import type { ManagedService } from './managed-service.js';

/** A connection that receives the server's write-ahead log (WAL), as shown in `pg_stat_replication`. */
export interface ReplicationClient {
  readonly name: string;
  /** The `state` in `pg_stat_replication`. Null if the database role lacks the privilege to see it. */
  readonly state: string | null;
  readonly sync: string | null;
  /** Whether the client reports how far it has replayed the WAL. A client that only stores the WAL does not. */
  readonly replays: boolean;
  /** The OID of the database. It is set only for logical replication. */
  readonly database: number | null;
}

export interface Replication {
  readonly clients: readonly ReplicationClient[];
  /** The value of the server setting `synchronous_standby_names`. */
  readonly synchronous: string;
  readonly role: string;
}

/** The default application names of tools that copy the server or its WAL. */
const copiers = new Set(['pg_receivewal', 'pg_basebackup', 'barman_receive_wal', 'barman_streaming_backup']);

const accept = 'set acceptLoss: true (?acceptLoss=true in the address)';

/** Returns why a failover could lose acknowledged writes, or undefined if it could not. */
export function riskOfFailover(
  { clients, synchronous, role }: Replication,
  service: ManagedService | undefined,
): string | undefined {
  const standbys = clients.filter(isStandby);
  const unknown = clients.filter(
    ({ name, state, database }) => state === null && database === null && !copiers.has(name),
  );
  if (synchronous !== '') return riskOfNonStandbyConfirmation(clients, standbys, synchronous);
  if (standbys.length > 0)
    return `it has ${countOf(standbys.length, 'standby', 'standbys')}, none of them synchronous, so a failover loses the newest writes: ${remedyFor(service)}`;
  if (unknown.length > 0)
    return `it has ${countOf(unknown.length, 'replication connection', 'replication connections')}, and the role "${role}" lacks the privilege to check whether a failover to them would lose the newest writes: GRANT pg_read_all_stats (or pg_monitor) TO "${role}", or ${remedyFor(service)}`;
  return undefined;
}

function isStandby({ state, replays, database }: ReplicationClient): boolean {
  return (state === 'streaming' || state === 'catchup') && replays && database === null;
}

/**
 * Checks that every commit waits for at least one real standby. A client that only copies or decodes the WAL can
 * confirm commits, but cannot take over.
 */
function riskOfNonStandbyConfirmation(
  clients: readonly ReplicationClient[],
  standbys: readonly ReplicationClient[],
  synchronous: string,
): string | undefined {
  const awaited = clients.filter(({ sync }) => sync === 'sync' || sync === 'quorum');
  const impostors = awaited.filter((client) => !isStandby(client));
  const enough =
    awaited[0]?.sync === 'quorum' ? Number(/^\s*any\s+(\d+)/i.exec(synchronous)?.[1] ?? 1) : awaited.length;
  if (standbys.length === 0 || impostors.length === 0 || impostors.length < enough) return undefined;
  return `its commits may wait only for ${impostors.map(({ name }) => name).join(' and ')}, which is not a standby, so a failover loses the newest writes: list the standbys in synchronous_standby_names, or ${accept}`;
}

function remedyFor(service: ManagedService | undefined): string {
  if (service === undefined) return `set synchronous_standby_names, or ${accept}`;
  return `${accept} and do not promote a read replica (${service.name} has no synchronous read replicas, and ${service.failover} loses nothing)`;
}

function countOf(count: number, one: string, many: string): string {
  return `${count} ${count === 1 ? one : many}`;
}

import { availableParallelism, cpus, loadavg } from 'node:os';
import type pg from 'pg';
import type { Measurement } from './measurement.js';

/** Describes the machine. The reported load average includes the benchmark's own load, which is at most about 2. */
export async function machineConditions(client: pg.Client): Promise<string> {
  const { rows } = await client.query<{ server_version: string }>('show server_version');
  const postgres = rows[0]?.server_version.split(' ')[0];
  return (
    `Node.js ${process.versions.node}, PostgreSQL ${postgres}, ${availableParallelism()} cores (${cpus()[0]?.model}), ` +
    `load average ${loadavg()[0]?.toFixed(1)} in the last minute.`
  );
}

export function withoutPostgres(title: string): Measurement {
  const conditions = 'Not measured: PostgreSQL is not installed (postgres, initdb).';
  return { title, conditions, columns: [], rows: [], goals: [] };
}

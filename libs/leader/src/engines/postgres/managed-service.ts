/** The settings and roles that distinguish a managed service from a self-hosted server. Every role may read them. */
export interface ManagedServiceMarkers {
  readonly neon: string | null;
  readonly rds: string | null;
  readonly azure: string | null;
  readonly cloud_sql: boolean;
  readonly alloydb: boolean;
}

/** The part of a `SELECT` list that produces the columns of `ManagedServiceMarkers`. */
export const serviceSigns = `current_setting('neon.timeline_id', true) AS neon, current_setting('rds.extensions', true) AS rds,
  current_setting('azure.extensions', true) AS azure, to_regrole('cloudsqladmin') IS NOT NULL AS cloud_sql,
  to_regrole('alloydbadmin') IS NOT NULL AS alloydb`;

/** A managed PostgreSQL service, whose users cannot change the durability settings. */
export interface ManagedService {
  readonly name: string;
  /**
   * Whether the storage layer below PostgreSQL replicates each commit to several machines before it is acknowledged.
   * The `fsync` setting and the standbys are then irrelevant to durability.
   */
  readonly isStorageReplicated: boolean;
  /**
   * Describes the provider's own failover, which loses no commits. The message about asynchronous standbys mentions it
   * as the safe alternative to promoting a read replica.
   */
  readonly failover: string;
}

const ownSettings = { isStorageReplicated: false };

/** @returns The managed service, or undefined for a self-hosted server. */
export function serviceOf({ neon, rds, azure, cloud_sql, alloydb }: ManagedServiceMarkers): ManagedService | undefined {
  if (neon) return { name: 'Neon', isStorageReplicated: true, failover: '' };
  if (rds?.includes('aurora_stat_utils')) return { name: 'Amazon Aurora', isStorageReplicated: true, failover: '' };
  if (rds) return { ...ownSettings, name: 'Amazon RDS', failover: 'a Multi-AZ failover' };
  if (azure) return { ...ownSettings, name: 'Azure Database', failover: 'a high-availability failover' };
  // AlloyDB Omni is detected in the same way but runs on the user's own disks, so the storage cannot be assumed to be
  // replicated.
  if (alloydb) return { ...ownSettings, name: 'AlloyDB', failover: 'a failover within its region on Google Cloud' };
  if (cloud_sql) return { ...ownSettings, name: 'Cloud SQL', failover: 'a high-availability failover' };
  return undefined;
}

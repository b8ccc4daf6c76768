export const defaultLeaseMs = 1000;
/** The default lease on PostgreSQL for a group that only runs jobs. It is long because each renewal is a write. */
export const jobsLeaseMs = 20_000;
/** The lease and the followers' poll interval of such a group behind a pooler, which hides a leader's death. */
export const pooledJobsTimes = { leaseMs: 10_000, pollMs: 2000 } as const;
const adaptiveLeaseMsMax = 30_000;
const defaultCallMs = 2000;

/** The timing options that the PostgreSQL and etcd engines have in common. */
export interface EngineTimes {
  /**
   * The duration of the leader's lease in ms, from 200 to 60000. A leader that cannot reach the server stops leading
   * when its lease expires. The default is 1000. On PostgreSQL, a group that only runs jobs has a default of 20000, or
   * 10000 through a connection pooler.
   *
   * While the server is slow, a default lease grows to five times the duration of a commit, up to 30000. For example,
   * commits of 2 s lengthen a lease of 1 s to 10 s, so the other instances wait up to 14 s for a hung leader. A sudden
   * slowdown can cause an election before the lease has grown. A lease that you set stays fixed, and must be longer
   * than two commits.
   *
   * A group only runs jobs if this instance has jobs or `lead: false`, and at startup has no state machine,
   * `@OnElected`, `@OnDeposed`, `@LeaderOnly`, `@ForwardToLeader` or `acrossInstances()`. If this option is set,
   * followers detect a killed leader only at its address, and not through the server.
   *
   * Instances may have different leases, because followers wait for the lease of the current leader.
   */
  readonly leaseMs?: number;
  /**
   * The timeout of one call to the server in ms, from 100 to 60000. The default is 2000, and grows while the server is
   * slow.
   *
   * It must allow for the largest call, which carries up to 900 kB of commands, a single larger command, or about 1 MiB
   * of a snapshot. Base64 encoding adds a third to those sizes.
   */
  readonly callMs?: number;
}

/** The option that limits the size of a group's snapshots on PostgreSQL and etcd. */
export interface SnapshotLimit {
  /**
   * The maximum size of a snapshot in bytes, measured as JSON, from 1 MiB to 500 MiB. The default is 500 MiB on
   * PostgreSQL and 256 MiB on etcd.
   *
   * If the state is larger, no snapshot is stored. The group keeps working and logs an error, and the log on the server
   * grows until a snapshot fits again.
   *
   * One instance writes each snapshot for the whole group, and it is a follower if the group has one. That instance
   * applies no commands while it serializes the state. It then uploads the snapshot in pieces, while the group
   * continues to commit commands.
   */
  readonly maxSnapshotBytes?: number;
}

const mib = 1024 * 1024;
/** Restoring a snapshot converts it into a single string, and Node.js limits a string to 512 MiB. */
const snapshotMibMax = 500;

/** @throws RangeError if `maxSnapshotBytes` is out of range. */
export function parseSnapshotLimit({ maxSnapshotBytes }: SnapshotLimit, defaultMib = snapshotMibMax): number {
  return inRange('maxSnapshotBytes', maxSnapshotBytes ?? defaultMib * mib, mib, snapshotMibMax * mib);
}

/** @throws RangeError if `leaseMs` or `callMs` is out of range. */
export function parseTimes({ leaseMs = defaultLeaseMs, callMs = defaultCallMs }: EngineTimes): Required<EngineTimes> {
  return { leaseMs: inRange('leaseMs', leaseMs, 200), callMs: inRange('callMs', callMs, 100) };
}

/** Returns the limit up to which the lease grows. An explicit lease stays fixed. */
export function leaseLimitOf({ leaseMs }: EngineTimes): number {
  return leaseMs ?? adaptiveLeaseMsMax;
}

function inRange(name: string, value: number, min: number, max = 60_000): number {
  if (Number.isFinite(value) && value >= min && value <= max) return value;
  throw new RangeError(`${name} must be a number from ${min} to ${max}, not ${String(value)}.`);
}

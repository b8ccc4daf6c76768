import type { MemberDelays } from '@quorumkit/leader/internal';
import type { FaultRequest } from '@toystore/contracts';
import type { Cut } from '../network/link-table.js';
import type { ProcessState } from '../supervision/process-state.js';
import type { ServiceKind, ServiceSpec } from '../topology/store-topology.js';
import type { Rejection } from './rejection.js';
import type { SettingDifference } from './shop-settings.js';

/** The state that a process reports. A field is null if it does not apply to the process. */
export interface Observation {
  readonly role: string | null;
  readonly term: number | null;
  readonly lastLogIndex: number | null;
  readonly commitIndex: number | null;
  readonly appliedIndex: number | null;
  readonly orders: number | null;
  readonly hash: string | null;
  /** The version of the log's entry format that a release must support to read this process's replicated log. */
  readonly logVersion: number | null;
  /** The reason why the process cannot accept writes, or the readiness checks that a frontend fails. */
  readonly obstacle: string | null;
  /** Present while the process cannot write its log, because its disk is full or the log's files are gone. */
  readonly storage?: 'full' | 'missing';
  /** The id of the process's group, once the process has learned it. */
  readonly groupId?: string;
  /** Identifies the backup that the process has imported, until it learns its `groupId`, which starts with this. */
  readonly origin?: string;
  /** Present if PostgreSQL or etcd stores the process's log. */
  readonly sharesLog?: true;
  /** Whether a frontend has an order leader to which it can send orders. Absent if it has not responded. */
  readonly reachesLeader?: boolean;
  /** On a leader, the round-trip time of its heartbeats to each follower, in ms. */
  readonly roundTripsMs?: Readonly<Record<string, number>>;
  /** The delays that the process has measured, if any. */
  readonly delays?: MemberDelays;
  /** Present when the process is reachable but rejects the lab's requests. */
  readonly rejection?: Rejection;
}

/** One row of `status`. Every observed field is null for a process that does not respond. */
export interface ServiceStatus extends Observation {
  readonly name: string;
  readonly kind: ServiceKind;
  readonly pid: number | null;
  /** A process that the lab has not started is `silent` when it is unreachable, and `rejected` when it responds with 401. */
  readonly state: ProcessState | 'silent' | 'rejected';
  readonly url: string;
  /** The faults that are armed inside the process. Absent if there are none. */
  readonly armed?: readonly FaultRequest[];
}

/** A member whose round trips are slow. `to` describes their other end. */
export interface SlowMember {
  readonly name: string;
  readonly roundTripMs: number;
  readonly to: string;
}

/** A member that runs, but whose machine has a fault. */
export interface ImpairedMember {
  readonly name: string;
  /** Describes the fault and its remedy. */
  readonly message: string;
}

/** The result of the `lab status` command. */
export interface StatusReport {
  /** The order replica that leads; null while there is none. */
  readonly leader: string | null;
  /** The catalog that leads; null while there is none. */
  readonly catalogLeader: string | null;
  readonly services: readonly ServiceStatus[];
  /** The active partitions between processes, oldest first. */
  readonly cut: readonly Cut[];
  /** Why no order can be placed, where that is known; absent while orders are accepted. */
  readonly ordersRefused?: string;
  /** Why the lab cannot determine whether orders are accepted. Never present together with `ordersRefused`. */
  readonly ordersUnknown?: string;
  /** The members behind slow links. Absent if there are none. */
  readonly slow?: readonly SlowMember[];
  /** Absent if no member is impaired. */
  readonly impaired?: readonly ImpairedMember[];
  /**
   * The frontends that the catalogs know. Absent if no catalog could list them, and in a store that the lab has started,
   * whose frontends are in `services`.
   */
  readonly frontends?: readonly ServiceStatus[];
  /** The machines without a known frontend, in a store whose frontends run alongside its order replicas. */
  readonly hostsWithoutFrontend?: readonly string[];
  /** The settings that must be equal on all processes, but are not. Absent if there are none. */
  readonly differences?: readonly SettingDifference[];
}

export const unobserved: Observation = {
  role: null,
  term: null,
  lastLogIndex: null,
  commitIndex: null,
  appliedIndex: null,
  orders: null,
  hash: null,
  logVersion: null,
  obstacle: null,
};

type ProcessRow = Pick<ServiceStatus, 'name' | 'pid' | 'state'> & { readonly spec: Pick<ServiceSpec, 'kind' | 'url'> };

export function reportStatus(
  services: readonly { readonly supervised: ProcessRow; readonly observation: Observation }[],
  cut: readonly Cut[] = [],
): StatusReport {
  const rows = services.map(({ supervised: { name, pid, state, spec }, observation }): ServiceStatus => ({
    name,
    kind: spec.kind,
    pid,
    state,
    url: spec.url,
    ...observation,
  }));
  return { leader: leaderOf(rows, 'order'), catalogLeader: leadingCatalogOf(rows), services: rows, cut };
}

/** Whether the report shows that a shopper can order: the leaders work, and a frontend is known to reach them. */
export function acceptsOrders({ ordersRefused, ordersUnknown, services, frontends = services }: StatusReport): boolean {
  return (ordersRefused ?? ordersUnknown) === undefined && frontends.some(({ reachesLeader }) => reachesLeader);
}

/** Whether the process is unreachable or rejects status requests, in which case it may still be working. */
export function isUnknown({ state, rejection }: ServiceStatus): boolean {
  return state === 'silent' || rejection !== undefined;
}

/** Returns as much of its group's id as a process knows. */
export function reportedGroup({ groupId, origin }: ServiceStatus): string | undefined {
  return groupId ?? origin;
}

/** Whether both processes report a group, and it may be the same one. */
export function isSameGroup(a: ServiceStatus, b: ServiceStatus): boolean {
  if (a.origin !== undefined) return reportedGroup(b)?.startsWith(a.origin) === true;
  return b.origin === undefined ? a.groupId !== undefined && a.groupId === b.groupId : isSameGroup(b, a);
}

/**
 * Whether more processes of the same kind report another group. Such a process has imported another backup, is from the
 * store that was there before an import, or has a wrong address or `STORE_NAME`.
 */
export function isOfOtherStore(service: ServiceStatus, all: readonly ServiceStatus[]): boolean {
  const members = all.filter(({ kind }) => kind === service.kind);
  if (reportedGroup(service) === undefined) return false;
  const sizeOf = (member: ServiceStatus): number => members.filter((other) => isSameGroup(member, other)).length;
  return members.some((other) => !isSameGroup(service, other) && sizeOf(other) > sizeOf(service));
}

/**
 * Returns how many of its group's committed entries a process has not applied, or null if it reports no applied index
 * or belongs to another store.
 */
export function entriesBehind(service: ServiceStatus, all: readonly ServiceStatus[]): number | null {
  if (service.appliedIndex === null || isOfOtherStore(service, all)) return null;
  const group = all.filter((other) => other.kind === service.kind && !isOfOtherStore(other, all));
  return Math.max(0, ...group.map(({ commitIndex }) => (commitIndex ?? 0) - (service.appliedIndex ?? 0)));
}

/** Returns the name of the leading catalog. A single catalog is the leader whenever it is running. */
function leadingCatalogOf(rows: readonly ServiceStatus[]): string | null {
  const catalogs = rows.filter(({ kind }) => kind === 'catalog');
  const [sole] = catalogs;
  if (catalogs.length !== 1 || sole === undefined) return leaderOf(rows, 'catalog');
  return sole.state === 'running' ? sole.name : null;
}

/**
 * Returns the running process of a kind that claims leadership in the highest term. The term matters because a deposed
 * leader claims leadership until it learns of its successor.
 */
function leaderOf(rows: readonly ServiceStatus[], kind: ServiceKind): string | null {
  let leader: ServiceStatus | undefined;
  for (const row of rows) {
    if (row.kind !== kind || row.state !== 'running' || row.role !== 'leader' || isOfOtherStore(row, rows)) continue;
    if (leader === undefined || (row.term ?? 0) > (leader.term ?? 0)) leader = row;
  }
  return leader?.name ?? null;
}

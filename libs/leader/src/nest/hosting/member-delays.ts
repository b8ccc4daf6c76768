import { slowCallMs } from '../../group/placement/better-placed.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';

const slowDiskMs = 1000;

/** The delays that a member has measured, in ms. A field is absent while there is nothing to report. */
export interface MemberDelays {
  /** Its slow calls to other members, by their ids. A failed call counts as at least 3000. */
  readonly callsMs?: Readonly<Record<string, number>> | undefined;
  /** Its calls to PostgreSQL or etcd, including commits. */
  readonly serverCallMs?: number | undefined;
  /** An empty read from that server. */
  readonly serverReadMs?: number | undefined;
  /** How long a write has been waiting for its disk. */
  readonly diskWaitMs?: number | undefined;
  /** The longest recent stall of a process that is stalled for most of the time. */
  readonly stallMs?: number | undefined;
}

export function delaysOf(replica: GroupReplica | undefined): { readonly delays?: MemberDelays } {
  if (replica?.status === undefined) return {};
  const {
    placement,
    slowness,
    running: { diskWaitMs = 0 },
  } = replica;
  const { peers = [], serverReadMs } = placement?.own() ?? {};
  const slow = peers.flatMap(({ id, callMs = 0 }) => (callMs >= slowCallMs ? [[id, callMs] as const] : []));
  const delays: MemberDelays = {
    callsMs: slow.length > 0 ? Object.fromEntries(slow) : undefined,
    serverCallMs: slowness?.callMs,
    serverReadMs,
    diskWaitMs: diskWaitMs >= slowDiskMs ? Math.round(diskWaitMs) : undefined,
    stallMs: placement?.stallMs,
  };
  return Object.values(delays).some((value) => value !== undefined) ? { delays } : {};
}

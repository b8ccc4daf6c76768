import type { SharedLogReplica } from '../../engines/shared-log/shared-log-replica.js';
import type { GroupLog } from '../../group/replicated-log/group-log.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import { sleep } from '../../primitives/clock.js';

/** How long the startup of an application without HTTP may take to apply the entries that are already committed. */
const catchUpMs = 60_000;
const pollMs = 10;

/**
 * Waits until this process has caught up with the log. An application without HTTP begins its work as soon as startup
 * ends, so a script must see the existing state and be able to propose from its first line, whichever process leads.
 * If there is no leader, the script sees the entries that could be read.
 */
export async function catchUpAtStart(
  replica: GroupReplica,
  log: GroupLog<unknown, unknown>,
  server: SharedLogReplica | undefined,
): Promise<void> {
  const { clock } = replica.ports;
  // The database that stores the log does not respond, or the disk is full, so waiting for a leader is pointless.
  if (replica.status === undefined || replica.storeCondition !== 'writable') return;
  const deadline = clock.now() + replica.config.limits.deadlineMs;
  while (replica.status !== undefined && replica.leaderRef() === undefined && clock.now() < deadline)
    await sleep(clock, pollMs);
  if (!replica.isOpen) return;
  const applied = (index: number): Promise<void> => replica.applied(index, clock.now() + catchUpMs);
  // If a database stores the log, read the last index from it, so that this process need not reach the leader.
  const caughtUp =
    server?.readEnd().then(applied) ?? log.read(() => undefined, { consistency: 'linearizable', deadline });
  await caughtUp.catch(() => (replica.isOpen ? applied(log.commitIndex) : undefined));
}

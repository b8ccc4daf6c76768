import { InvalidCallError, parseCall } from '../../wire/calls/parse-call.js';
import { GroupStoppedError } from '../../primitives/errors/leader-errors.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import { logBehind } from '../../group/observing/log-response.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import { type RouteRequest, requestedGroup } from './requests.js';

// These are the routes for observers, which are processes such as scripts that use a group without being members of it.

/** Returns the applied entries after the index `after`, or the whole state if they have been compacted. */
export function readLog({ groups, query }: RouteRequest): object {
  const index = Number(query.after ?? 0);
  if (!Number.isSafeInteger(index) || index < 0) throw new InvalidCallError('after: must be a log index');
  const group = requestedGroup(groups, query.group);
  return { status: group.status(), ...logBehind(index, openReplicaOf(group)) };
}

/** Confirms leadership and returns the index for a linearizable read. Other replicas respond with 421. */
export async function readIndex({ groups, body }: RouteRequest): Promise<{ readonly index: number }> {
  // The call names the leader in `to`, because another process may now have its address.
  const { group, to } = parseCall(body, { group: 'optionalName', to: 'name' });
  const replica = openReplicaOf(requestedGroup(groups, group));
  if (replica.config.nodeId !== to || replica.status?.role !== 'leader') throw replica.notLeader();
  const { index } = await replica.confirmLeadership(replica.ports.clock.now() + replica.config.limits.deadlineMs);
  return { index };
}

/** Proposes the caller's command. Replicas other than the leader respond with 421. */
export function propose({ groups, body }: RouteRequest): Promise<object> {
  const request = parseCall(body, {
    group: 'optionalName',
    to: 'name',
    command: 'any',
    timeoutMs: 'term',
    // `propose` validates the key.
    key: 'any',
    needs: 'optionalTerm',
  });
  const { group: name, to, command, timeoutMs, key, needs } = request;
  const group = requestedGroup(groups, name);
  const replica = openReplicaOf(group);
  if (replica.config.nodeId !== to) throw replica.notLeader();
  return group.log.propose(command, {
    deadline: group.clock.now() + timeoutMs,
    ...(key !== undefined && { key: key as string }),
    ...(needs !== undefined && { needs }),
  });
}

export function openReplicaOf({ replica, config }: HostedGroup): GroupReplica {
  if (replica?.isOpen !== true || replica.status === undefined) throw new GroupStoppedError(config.name);
  return replica;
}

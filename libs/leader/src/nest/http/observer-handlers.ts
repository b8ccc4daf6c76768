import { InvalidCallError, parseCall } from '../../wire/calls/parse-call.js';
import { GroupStoppedError } from '../../primitives/errors/leader-errors.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import type { ReplicaStatus } from '../hosting/replica-status.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { type LogPart, logBehind } from '../../group/observing/log-response.js';
import type { Outcome } from '../../group/replicated-log/replicated-log.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import type { LeaderQuery, ProposalRequest } from '../../wire/calls/observer-requests.js';
import { requestedGroup } from './requests.js';

/**
 * Handles requests from observers, which are processes such as scripts that use a group without being members of it.
 */
export class ObserverHandlers {
  constructor(private readonly groups: LeaderGroups) {}

  /** Returns the applied entries after the index `after`, or the whole state if they have been compacted. */
  log(name: string | undefined, after = '0'): LogPart & { readonly status: ReplicaStatus } {
    const index = Number(after);
    if (!Number.isSafeInteger(index) || index < 0) throw new InvalidCallError('after: must be a log index');
    const group = requestedGroup(this.groups, name);
    return { status: group.status(), ...logBehind(index, openReplicaOf(group)) };
  }

  /**
   * Confirms leadership and returns the index for a linearizable read. Replicas other than the leader respond with 421.
   */
  async readIndex(body: unknown): Promise<{ readonly index: number }> {
    const { group, to } = parseCall<LeaderQuery>(body, { group: 'optionalName', to: 'name' });
    const replica = openReplicaOf(requestedGroup(this.groups, group));
    if (replica.config.nodeId !== to || replica.status?.role !== 'leader') throw replica.notLeader();
    const { index } = await replica.confirmLeadership(replica.ports.clock.now() + replica.config.limits.deadlineMs);
    return { index };
  }

  /** Proposes the caller's command. Replicas other than the leader respond with 421. */
  propose(body: unknown): Promise<Outcome<unknown>> {
    const request = parseCall<ProposalRequest>(body, {
      group: 'optionalName',
      to: 'name',
      command: 'any',
      timeoutMs: 'term',
      key: 'any',
      needs: 'optionalTerm',
    });
    const { group: name, to, command, timeoutMs, key, needs } = request;
    const group = requestedGroup(this.groups, name);
    const replica = openReplicaOf(group);
    if (replica.config.nodeId !== to) throw replica.notLeader();
    return group.log.propose(command, {
      deadline: group.clock.now() + timeoutMs,
      ...(key !== undefined && { key }),
      ...(needs !== undefined && { needs }),
    });
  }
}

export function openReplicaOf({ replica, config }: HostedGroup): GroupReplica {
  if (replica?.isOpen !== true || replica.status === undefined) throw new GroupStoppedError(config.name);
  return replica;
}

import type { ExtensionState } from '../replicated-log/applied-state.js';
import type { GroupReplica } from './group-replica.js';

/**
 * A feature, such as jobs, that is built on a group. The replica calls it, and knows nothing else about it.
 *
 * An extension registers its HTTP routes with `MemberRoutes.add`. A route belongs to the process, not to one group: it
 * must respond before the group is assembled, and its handler finds the group's name in the request.
 */
export interface GroupExtension {
  readonly state: ExtensionState;
  /** Called once, when the replica has been created. */
  attach?(replica: GroupReplica): void;
  /** Called when the replica's status has changed, and when it has applied entries. */
  update?(): void;
  /** The extension's shutdown step. It runs after leadership has been handed over, while the replica still runs. */
  finish?(): Promise<void>;
  /** Called after the replica has stopped. */
  close?(): Promise<void>;
}

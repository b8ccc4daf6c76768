import { Injectable, SetMetadata, applyDecorators } from '@nestjs/common';
import type { StateMachine } from '../../group/replicated-log/state-machine.js';

export const stateMachineMetadata = Symbol.for('@quorumkit/leader:state-machine');

type StateMachineClass = abstract new (...args: never[]) => StateMachine<never, unknown>;

/**
 * Marks a provider as the state machine of a group. The class must implement `StateMachine`. `LeaderModule` finds the
 * provider in any module. A group can have only one state machine, and it needs one if its `ReplicatedLog` is injected.
 *
 * @param group - The group's name. Omit it if only one group is configured.
 */
export function ReplicatedStateMachine(group?: string): (target: StateMachineClass) => void {
  return applyDecorators(Injectable(), SetMetadata(stateMachineMetadata, { group }));
}

import type { OwnRaftGuarantee } from '../guarantees.js';
import type { Group } from './group.js';

/** A directed test of one rule. Every node in it runs the student's code, and the scenario decides what happens when. */
export interface Scenario {
  readonly name: string;
  /** The Raft guarantee that is reported as violated if this scenario fails. */
  readonly promise: OwnRaftGuarantee;
  /** The Raft rule that the scenario tests, in one sentence, with its section in the Raft paper. */
  readonly rule: string;
  run(group: Group): void;
}

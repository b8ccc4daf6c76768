import type { OwnRaftGuarantee } from '../guarantees.js';
import type { Group } from './group.js';

/** A directed test of one rule. Every node in it runs the student's code, and the scenario decides what happens when. */
export interface Scenario {
  readonly name: string;
  /** The guarantee that a failed expectation violates. */
  readonly promise: OwnRaftGuarantee;
  /** The rule in one sentence, with its place in the paper. */
  readonly rule: string;
  run(group: Group): void;
}

import { PropertyViolation } from '@quorumkit/raft/testing';
import type { OwnRaftGuarantee } from './guarantees.js';

/** Ends the schedule with a verdict. */
export function broken(promise: OwnRaftGuarantee, detail: string): never {
  throw new PropertyViolation(promise, detail);
}

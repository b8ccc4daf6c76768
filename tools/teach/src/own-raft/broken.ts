import { PropertyViolation } from '@quorumkit/raft/testing';
import type { OwnRaftGuarantee } from './guarantees.js';

/** Ends the simulation run by throwing a `PropertyViolation`. `promise` names the violated guarantee. */
export function broken(promise: OwnRaftGuarantee, detail: string): never {
  throw new PropertyViolation(promise, detail);
}

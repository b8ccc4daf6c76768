import { PropertyViolation } from '@quorumkit/raft/testing';
import type { OwnRaftPromise } from './promises.js';

/** Ends the schedule with a verdict. */
export function broken(promise: OwnRaftPromise, detail: string): never {
  throw new PropertyViolation(promise, detail);
}

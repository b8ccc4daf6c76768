/**
 * Thrown when an invariant of the algorithm does not hold. `step` throws it if continuing would violate a guarantee,
 * and `createRaft` throws it if the stored state cannot have come from a correct run.
 *
 * The replica is then unusable, so do not retry the call. The process must exit, because continuing could violate
 * Raft's safety guarantees.
 */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';
}

/**
 * Throws an `InvariantViolation` if the condition is false. The check is also enabled in production, because the safety
 * argument depends on the invariants, so a replica that violates one must stop.
 *
 * @param why The error message. Pass a function if the message contains values, so that a hot path does not build
 * strings that are never used.
 */
export function invariant(condition: boolean, why: string | (() => string)): asserts condition {
  if (!condition) throw new InvariantViolation(typeof why === 'string' ? why : why());
}

export function unreachable(value: never): never {
  throw new InvariantViolation(`unreachable: ${JSON.stringify(value)}`);
}

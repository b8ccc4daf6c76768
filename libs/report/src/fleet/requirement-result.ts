/** A requirement that the client can check from outside the store. */
export type RequirementId =
  'valid-responses' | 'durable-orders' | 'unique-order-numbers' | 'fresh-stock' | 'no-overselling' | 'recovery';

/** The result of checking one requirement against everything that the clients observed. */
export interface RequirementResult {
  readonly id: RequirementId;
  readonly title: string;
  /** `not-checked` means that the observations neither support nor refute the requirement. */
  readonly status: 'passed' | 'failed' | 'not-checked';
  /** The evidence for the status. For `not-checked`, it also says how to obtain a result. */
  readonly detail: string;
  /** The first few observations that violate the requirement, or that the client could not decide. */
  readonly examples: readonly string[];
}

/** @internal Omits `recovery`, which stays in the JSON report only for the scripts that read it. */
export function gradedRequirements(requirements: readonly RequirementResult[]): readonly RequirementResult[] {
  return requirements.filter(({ id }) => id !== 'recovery');
}

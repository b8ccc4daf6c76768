import type { StoredRow } from '@quorumkit/leader/internal/testing';

export class GuaranteeViolation extends Error {
  constructor(
    readonly promise: string,
    detail: string,
  ) {
    super(detail);
  }
}

/** Returns an assertion function whose failure message names the job, the run and the attempt of this history row. */
export function assertionsOn(job: string, { dueAt, key, attempt }: StoredRow) {
  return (holds: boolean, promise: string, otherwise: string): void => {
    if (holds) return;
    throw new GuaranteeViolation(
      promise,
      `${key ?? new Date(dueAt).toISOString()} of job ${job} (attempt ${attempt}) ${otherwise}`,
    );
  };
}

const waitMs = 10 * 60_000;

/**
 * The deadline for committing an operator's toy import or correction. The caches are invalidated only if the catalog is
 * still waiting when the entry commits, and no other process retries these writes. The deadline is therefore long
 * enough to outlast a stalled disk, even if the operator's command has already timed out.
 */
export function operatorDeadline(): number {
  return performance.now() + waitMs;
}

/** The minimum time before a different problem is reported while the server is still failing, in ms. */
const reportAgainMs = 10_000;

/**
 * Derives the server's current problem from the results of calls to the log, and reports each change once. Reads and
 * writes are tracked separately. A server that is full, or has revoked a privilege, still serves reads, so a successful
 * read does not clear a write problem.
 */
export class ServerHealth {
  private readonly problems = new Map<'read' | 'write', string>();
  private reported: string | undefined;
  private reportedAt = -Infinity;
  private newestSlot = 0;

  /** @param report - Called with the new problem, or with undefined when the server has recovered. */
  constructor(private readonly report: (problem: string | undefined) => void) {}

  /** The current problem, or undefined while the server works. */
  get problem(): string | undefined {
    return this.problems.get('write') ?? this.problems.get('read');
  }

  /** @param problem - Why the call failed, or undefined if it succeeded. */
  responded(call: 'read' | 'write', problem: string | undefined, now: number): void {
    if (problem === undefined) this.problems.delete(call);
    else this.problems.set(call, problem);
    const current = this.problem;
    if (current === this.reported) return;
    const isOtherProblem = current !== undefined && this.reported !== undefined;
    if (isOtherProblem && now - this.reportedAt < reportAgainMs) return;
    this.reported = current;
    this.reportedAt = now;
    this.report(current);
  }

  /**
   * Records that a slot was read. A slot that is newer than all previous ones proves that the server accepts writes.
   */
  saw(slot: number, now: number): void {
    if (slot <= this.newestSlot) return;
    this.newestSlot = slot;
    this.responded('write', undefined, now);
  }
}

/** While the database server keeps failing, the minimum time before a different error is reported, in ms. */
const reportAgainMs = 10_000;
/** A member that cannot read attempts no writes, so a read error replaces a write error that is this much older. */
const outdatedMs = 5000;

/**
 * Derives the current problem of the database server (PostgreSQL or etcd) from the results of calls to it, and reports
 * each change once. Reads and writes are tracked separately. A server that is full, or has revoked a privilege, still
 * serves reads, so a successful read does not clear a write problem.
 */
export class ServerHealth {
  private readonly problems = new Map<'read' | 'write', { readonly text: string; readonly at: number }>();
  private reported: string | undefined;
  private reportedAt = -Infinity;
  private newestSlot = 0;

  /** @param report - Called with the database server's new problem, or with undefined when it has recovered. */
  constructor(private readonly report: (problem: string | undefined) => void) {}

  /** Why calls to the database server currently fail, or undefined while they succeed. */
  get problem(): string | undefined {
    const [read, write] = [this.problems.get('read'), this.problems.get('write')];
    if (read === undefined || write === undefined) return (write ?? read)?.text;
    return (read.at - write.at > outdatedMs ? read : write).text;
  }

  /** @param problem - Why the call failed, or undefined if it succeeded. */
  responded(call: 'read' | 'write', problem: string | undefined, now: number): void {
    if (problem === undefined) this.problems.delete(call);
    else this.problems.set(call, { text: problem, at: now });
    const current = this.problem;
    if (withoutDurations(current) === withoutDurations(this.reported)) return;
    const isOtherProblem = current !== undefined && this.reported !== undefined;
    if (isOtherProblem && (current !== problem || now - this.reportedAt < reportAgainMs)) return;
    this.reported = current;
    this.reportedAt = now;
    this.report(current);
  }

  /** Records a log position (`slot`) that exists. A new highest one proves that the database accepts writes. */
  saw(slot: number, now: number): void {
    if (slot <= this.newestSlot) return;
    this.newestSlot = slot;
    this.responded('write', undefined, now);
  }
}

function withoutDurations(problem: string | undefined): string | undefined {
  return problem?.replace(/\d+ ms/g, 'ms');
}

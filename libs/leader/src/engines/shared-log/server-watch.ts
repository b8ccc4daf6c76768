import type { Clock, Timer } from '../../primitives/clock.js';
import type { ServerFindings, SharedLog } from '../../log-store/shared-log.js';

const inspectEveryMs = 10_000;

/** Periodically checks the database server for problems, and warns of each only once for as long as it lasts. */
export class ServerWatch {
  private findings: ServerFindings | undefined;
  private timer: Timer | undefined;
  private isStopped = false;

  constructor(
    private readonly log: SharedLog,
    private readonly clock: Clock,
    private readonly warn: (message: string) => void,
  ) {}

  /**
   * Whether a database failover could lose acknowledged writes. Undefined until `log.inspect` has first checked the
   * database server, and for an engine without that method.
   */
  get risksLoss(): boolean | undefined {
    return this.findings?.risksLoss;
  }

  start(): void {
    void this.inspect();
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private async inspect(): Promise<void> {
    const { log, clock, findings: before } = this;
    if (log.inspect === undefined) return;
    // Ignore a failure, because reads and appends already report an unreachable server. The last findings remain.
    this.findings = await log.inspect().catch(() => before);
    if (this.isStopped) return;
    for (const warning of this.findings?.warnings ?? []) if (!before?.warnings.includes(warning)) this.warn(warning);
    this.timer = clock.setTimer(clock.now() + inspectEveryMs, () => void this.inspect());
  }
}

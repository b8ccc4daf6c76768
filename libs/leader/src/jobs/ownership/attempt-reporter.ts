import type { Clock, Timer } from '../../primitives/clock.js';
import type { AttemptReport, ReportedEnd } from './attempt-report.js';
import type { OwnAttempts } from './own-attempts.js';

const heartbeatMs = 2000;
/** The pause between two reports to the leader, which batches job outcomes and avoids flooding a failing leader. */
const pauseMs = 100;
const endsMax = 100;
/** Without a secret, a report passes the application's JSON parser, whose default limit is 100 kB. */
const endsWithStacksMax = 25;

interface ReporterPorts {
  readonly clock: Clock;
  readonly bootId: string;
  send(report: AttemptReport, sent: (isDelivered: boolean) => void): void;
}

/** While this process is not the leader, reports its running job attempts and their outcomes to the leader. */
export class AttemptReporter {
  /** The term of the leader that reports are sent to. Undefined while this process is the leader. */
  private term: number | undefined;
  private delivered = new WeakSet<ReportedEnd>();
  private heartbeatAt = 0;
  private timer: Timer | undefined;
  private isSending = false;

  constructor(
    private readonly ports: ReporterPorts,
    private readonly own: OwnAttempts,
  ) {}

  get hasDeliveredAll(): boolean {
    return this.own.ends.every((end) => this.delivered.has(end));
  }

  /** @param term the term of the leader to report to, or undefined when this process is the leader or has stopped */
  follow(term: number | undefined): void {
    if (term === this.term) return;
    this.term = term;
    // Send all job outcomes again, because those that the previous leader received but did not record are lost.
    this.resend();
  }

  /** Sends every outcome that is not recorded yet, even if it has been delivered before. */
  resend(): void {
    this.delivered = new WeakSet();
    this.heartbeatAt = 0;
    this.report();
  }

  /** Call this method when a job attempt has ended, so that its outcome is sent to the leader. */
  report(): void {
    const { term, delivered } = this;
    const { clock, bootId } = this.ports;
    this.timer?.cancel();
    if (this.isSending || term === undefined || !this.own.hasOpen || this.own.isSuspended) return;
    const pending = this.own.ends.filter((end) => !delivered.has(end));
    const ends = pending.slice(0, pending.some(({ stack }) => stack !== undefined) ? endsWithStacksMax : endsMax);
    if (ends.length === 0 && clock.now() < this.heartbeatAt) {
      this.timer = clock.setTimer(this.heartbeatAt, () => {
        this.heartbeatAt = 0;
        this.report();
      });
      return;
    }
    this.isSending = true;
    this.ports.send({ kind: 'attempts', bootId, term, ends }, (isDelivered) => {
      if (isDelivered) for (const end of ends) delivered.add(end);
      if (isDelivered && term === this.term) this.heartbeatAt = clock.now() + heartbeatMs;
      clock.setTimer(clock.now() + pauseMs, () => {
        this.isSending = false;
        this.report();
      });
    });
  }
}

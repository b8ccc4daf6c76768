import { isDeepStrictEqual } from 'node:util';
import { type Timer, checkIntervalOn } from '../../primitives/clock.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { JobCoverage } from '../core/job-record.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import { handOverLeadership } from '../../group/runtime/hand-over.js';
import type { JobDeclarations } from './job-declarations.js';
import { type LeadershipOffer, offerEveryMs } from './leadership-offer.js';
import type { CoverageWithSchedules } from './schedule-comparison.js';

const offerTtlMs = 3 * offerEveryMs;
const afterFailureMs = 30_000;

interface PlacementPorts {
  readonly replica: GroupReplica;
  readonly ledger: JobLedger;
  readonly declarations: JobDeclarations;
  publish(coverage: JobCoverage): void;
  /** The jobs that do not run, because the leader's code does not declare them. */
  unassigned(): readonly string[];
  warn(names: readonly string[]): void;
}

/**
 * The leader's side of job placement, which moves leadership to an instance that has more jobs. One object lasts for
 * one term.
 *
 * A leader that can serve transfers leadership only to an instance that has all of its jobs and at least one more, so
 * leadership cannot move back and forth.
 */
export class JobPlacement {
  private readonly offers = new Map<string, { readonly jobs: readonly string[]; readonly at: number }>();
  private published: JobCoverage | undefined;
  private warnedOf: readonly string[] = [];
  private failedFor: readonly string[] = [];
  private notBefore = 0;
  private timer: Timer | undefined;

  constructor(
    readonly term: number,
    private readonly ports: PlacementPorts,
  ) {}

  /**
   * Publishes which jobs the leader's code declares and which only other instances declare, if that has changed. Call
   * it at the start of a term and when the declarations change.
   */
  review(): void {
    const { replica, ledger, declarations } = this.ports;
    const { current: jobs, deleted } = declarations;
    const { clock } = replica.ports;
    for (const [instance, { at }] of this.offers) if (clock.now() - at > offerTtlMs) this.offers.delete(instance);
    const offered = new Set([...this.offers.values()].flatMap((offer) => offer.jobs));
    const schedules = [...jobs].flatMap(([name, { schedule }]) =>
      declarations.unrecorded.has(name) ? [[name, schedule] as const] : [],
    );
    const coverage: CoverageWithSchedules = {
      has: [...jobs.keys()],
      lacks: [...offered].filter((name) => !jobs.has(name)).sort(),
      ...(schedules.length > 0 && { schedules }),
    };
    const isKnown = isDeepStrictEqual(coverage, this.published ?? { has: [], lacks: [] });
    // Restart the delay of the warning, because another instance needs time to offer a job that this one has lost.
    if (this.published?.has.some((name) => !jobs.has(name))) this.cancelCheck();
    if (!isKnown) this.ports.publish((this.published = coverage));
    if (this.offers.size + ledger.jobs.size + deleted.length > 0)
      this.timer ??= clock.setTimer(clock.now() + checkIntervalOn(clock, offerEveryMs), () => this.check());
  }

  received({ term, instance, jobs: offered, canLead }: LeadershipOffer): void {
    const { replica, declarations } = this.ports;
    const { current: jobs } = declarations;
    const now = replica.ports.clock.now();
    if (term !== this.term) return;
    this.offers.set(instance, { jobs: offered, at: now });
    const theirs = new Set(offered);
    const hasMore = theirs.size > jobs.size && jobs.keys().every((name) => theirs.has(name));
    if (!canLead || now < this.notBefore || !(hasMore || replica.reluctance !== undefined)) return this.review();
    this.notBefore = now + afterFailureMs;
    handOverLeadership(replica, instance, 'jobs').catch((error: unknown) =>
      replica.user.observer.problem?.(`leadership could not be handed over to ${instance}`, error),
    );
  }

  end(): void {
    this.cancelCheck();
  }

  private cancelCheck(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private check(): void {
    const { isServing } = this.ports.replica.leadership;
    this.timer = undefined;
    // A deleted job has no record if it is unrecorded, or was deleted before any leader declared it.
    const names = isServing ? [...new Set([...this.ports.unassigned(), ...this.ports.declarations.deleted])] : [];
    // A job that no running instance declares was probably deleted on purpose, so it causes only a warning.
    const declared = names.filter((name) => this.published?.lacks.includes(name));
    const absent = names.filter((name) => !declared.includes(name));
    if (absent.some((name) => !this.warnedOf.includes(name))) this.ports.warn(absent);
    if (declared.some((name) => !this.failedFor.includes(name)))
      this.ports.replica.user.observer.problem?.(
        'these jobs do not run, because another instance declares them and none that can lead has all jobs',
        `${declared.join(', ')}. Use separate groups for applications with different jobs`,
      );
    this.warnedOf = absent;
    this.failedFor = declared;
    if (this.offers.size > 0 || !isServing) this.review();
  }
}

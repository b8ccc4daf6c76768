import type { Timer } from '../../primitives/clock.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { JobCoverage } from '../core/job-record.js';
import type { JobDeclarations } from './job-declarations.js';

/**
 * A follower's offer to take over leadership, because its code declares jobs that the leader's does not, or because it
 * can serve and the leader cannot.
 */
export interface LeadershipOffer {
  readonly kind: 'offer';
  readonly term: number;
  readonly instance: string;
  /** The names of all jobs that the follower's code declares. */
  readonly jobs: readonly string[];
  readonly canLead: boolean;
}

/** The delay before a follower offers to take over. A new leader needs this time to announce which jobs it has. */
const firstOfferMs = 300;
export const offerEveryMs = 3000;
/** How long a process that has lost or given up leadership waits before it offers to take over again. */
const cooldownMs = 5000;

interface OfferPorts {
  readonly replica: GroupReplica;
  readonly ledger: JobLedger;
  readonly declarations: JobDeclarations;
  isLeaderReluctant(): boolean;
  send(offer: LeadershipOffer): Promise<void>;
}

/** Runs on a follower, and keeps offering to take over while the leader lacks one of its jobs or cannot serve. */
export class LeadershipOffers {
  private following: string | undefined;
  private coverage: JobCoverage | undefined;
  private leads = false;
  private ledAt = -Infinity;
  private timer: Timer | undefined;

  constructor(private readonly ports: OfferPorts) {}

  statusChanged(): void {
    const { status, ports } = this.ports.replica;
    const following = status?.role === 'follower' && status.leader !== undefined ? `${status.term}` : undefined;
    if (this.leads) this.ledAt = ports.clock.now();
    this.leads = status?.role === 'leader';
    // The leader publishes new coverage when it loses a job during its term.
    const { coverage } = this.ports.ledger;
    if (following === this.following && coverage === this.coverage) return;
    this.following = following;
    this.coverage = coverage;
    this.reconsider();
  }

  /** Schedules a check of whether to offer to lead. Call it when this process gains jobs or becomes able to serve. */
  reconsider(afterMs = firstOfferMs): void {
    const { clock } = this.ports.replica.ports;
    this.timer?.cancel();
    if (this.following !== undefined) this.timer = clock.setTimer(clock.now() + afterMs, () => void this.offer());
  }

  private async offer(): Promise<void> {
    const { replica, ledger, declarations } = this.ports;
    const { status, config, reluctance } = replica;
    if (status === undefined || reluctance === 'starting' || reluctance === 'stopping') return;
    const has = new Set(ledger.coverageIn(status.term)?.has);
    const jobs = [...declarations.current.keys()];
    const hasMore = jobs.some((name) => !has.has(name));
    if (!hasMore && !(reluctance === undefined && this.ports.isLeaderReluctant())) return;
    this.reconsider(offerEveryMs);
    const hasCooledDown = replica.ports.clock.now() - this.ledAt >= cooldownMs;
    const isVoter = status.voters.includes(status.id);
    const canLead = hasCooledDown && isVoter && (await replica.unfitReason()) === undefined;
    const offer = { kind: 'offer', term: status.term, instance: config.nodeId, jobs, canLead } as const;
    // A failure is ignored, because the offer to take over leadership is repeated.
    await Promise.allSettled([this.ports.send(offer)]);
  }
}

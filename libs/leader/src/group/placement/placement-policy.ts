import { RetryPause } from '../runtime/retry-pause.js';
import { betterConnected, nearerToServer, type PlacementView } from './better-placed.js';

/** A fault must outlast a call that times out and its repetition on a new connection. */
const lastingMs = 5000;
/** A handover has helped if the next leader is well placed for this long. */
const helpedAfterMs = 10_000;

interface Situation extends PlacementView {
  readonly self: string;
  readonly leader: string | undefined;
  readonly mayHandOver: boolean;
  /** Whether this member reaches its log server, but has lost contact with all other members. */
  readonly isIsolated: boolean;
}

/** Decides when a leader hands over to a better placed member. It uses no clock, timer or network. */
export class PlacementPolicy {
  private readonly pause = new RetryPause();
  private leader: string | undefined;
  private isPoor = false;
  private since = 0;
  private readonly symptomsSince = new Map<string, number>();
  private hasHadContact = false;

  decide(now: number, situation: Situation): { readonly reason: string; readonly successor?: string } | undefined {
    const { self, leader = '', mayHandOver, reports } = situation;
    const connected = betterConnected(leader, situation);
    const better = connected.length > 0 ? connected : nearerToServer(leader, situation);
    // An isolated leader cannot know whether the others still run. It gives them one chance, and otherwise leads on.
    this.hasHadContact ||= reports.length > 1;
    const isIsolated = situation.isIsolated && this.hasHadContact && leader === self;
    const isPoor = better.length > 0 || isIsolated;
    if (isPoor !== this.isPoor || leader !== this.leader) this.since = now;
    this.isPoor = isPoor;
    this.leader = leader;
    const hasLasted = this.hasLasted(now, {
      inbound: betterConnected(leader, situation, 'inbound').length > 0,
      outbound: betterConnected(leader, situation, 'outbound').length > 0,
      server: nearerToServer(leader, situation).length > 0,
      isolation: isIsolated,
    });
    // A fault that follows the leadership, such as overload, must not keep moving it.
    if (!isPoor && now - this.since >= helpedAfterMs) this.pause.reset();

    const successor = better.find(({ canLead }) => canLead)?.id;
    if (!mayHandOver || (successor === undefined && !isIsolated)) return undefined;
    if (!hasLasted || !this.pause.isOver(now)) return undefined;
    this.pause.failed(now);
    this.hasHadContact = false;
    if (successor === undefined) return { reason: 'it has lost contact with all other members' };
    const reason =
      connected.length > 0
        ? 'its calls to or from most members fail or are slow, while they reach each other'
        : `${successor} reads from the log server much more quickly`;
    return { reason, successor };
  }

  /**
   * Each symptom is timed separately, because forgotten connections fail one call in each direction, one after the
   * other. A mixture of symptoms must last twice as long.
   */
  private hasLasted(now: number, symptoms: Readonly<Record<string, boolean>>): boolean {
    const { symptomsSince, since } = this;
    for (const [symptom, isPresent] of Object.entries(symptoms)) {
      if (isPresent) symptomsSince.set(symptom, Math.max(since, symptomsSince.get(symptom) ?? now));
      else symptomsSince.delete(symptom);
    }
    return now - Math.min(since + lastingMs, ...symptomsSince.values()) >= lastingMs;
  }
}

import type { ActiveRun } from '../runtime/group-extension.js';
import { RetryPause } from '../runtime/retry-pause.js';
import { betterConnected, isUnreachable, nearerToServer, type PlacementView } from './better-placed.js';
import { chooseSuccessor, type Successor } from './choose-successor.js';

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
  readonly hasStalled: boolean;
  readonly hasJobs: boolean;
  readonly oldestRun: ActiveRun | undefined;
}

export type PlacementDecision =
  | { readonly kind: 'handOver'; readonly reason: Successor['reason']; readonly why: string; readonly to?: string }
  | { readonly kind: 'warn'; readonly why: string };

/** Decides when a leader hands over to a better placed member. It uses no clock, timer or network. */
export class PlacementPolicy {
  private readonly pause = new RetryPause();
  private leader: string | undefined;
  private isPoor = false;
  private isSecondFault = false;
  private since = 0;
  private readonly symptomsSince = new Map<string, number>();
  private hasHadContact = false;
  /** The last time at which a run that may have caused the fault was still running. */
  private ownWorkAt = -Infinity;
  private readonly warnedOf = new Set<'jobs' | 'run'>();

  decide(now: number, situation: Situation): PlacementDecision | undefined {
    const { self, leader = '', mayHandOver, reports, oldestRun } = situation;
    const connected = betterConnected(leader, situation);
    const better = connected.length > 0 ? connected : nearerToServer(leader, situation);
    // An isolated leader cannot know whether the others still run. It gives them one chance, and otherwise leads on.
    this.hasHadContact ||= reports.length > 1;
    const isIsolated = situation.isIsolated && this.hasHadContact && leader === self;
    const isPoor = better.length > 0 || isIsolated;
    const successor = chooseSuccessor(leader, situation);
    // A worker without a listener is always poorly connected, so its slow server is timed as a new fault.
    const isSecondFault = connected.length > 0 && successor?.reason === 'slow_server';
    if (isPoor !== this.isPoor || isSecondFault !== this.isSecondFault || leader !== this.leader) this.since = now;
    this.isSecondFault = isSecondFault;
    this.isPoor = isPoor;
    this.leader = leader;
    const hasLasted = this.hasLasted(now, {
      inbound: betterConnected(leader, situation, 'inbound').length > 0,
      outbound: betterConnected(leader, situation, 'outbound').length > 0,
      server: nearerToServer(leader, situation).length > 0,
      isolation: isIsolated,
      unreachable: connected.length > 0 && !isSecondFault && isUnreachable(leader, situation),
    });
    // A fault that follows the leadership, such as overload, must not keep moving it.
    if (!isPoor && now - this.since >= helpedAfterMs) this.pause.reset();
    const suspect = oldestRun !== undefined && oldestRun.startedAt <= this.since ? oldestRun : undefined;
    if (suspect !== undefined) this.ownWorkAt = now;

    if (!mayHandOver || !hasLasted || !this.pause.isOver(now)) return undefined;
    if (successor === undefined && !isIsolated) {
      if (!better.some(({ leaderJobs }) => leaderJobs === 'missing')) return undefined;
      return this.warnOnce(
        'jobs',
        'no better placed member can run all of its jobs. Requests that need the leader may be slow or fail. Check its network and load, and that it listens at its URL',
      );
    }
    if (!isIsolated && this.mayBeOwnWork(now))
      return suspect === undefined || this.symptomsSince.has('unreachable')
        ? undefined
        : this.warnOnce(
            'run',
            `the running job ${JSON.stringify(suspect.name)} may be the cause. It waits until that run ends or exceeds its timeoutMs. On an unrecorded job, such as a short @LeaderInterval, timeoutMs needs record: true. Start endless work in an @OnElected method instead, without awaiting it`,
          );
    this.pause.failed(now);
    this.hasHadContact = false;
    return handOverTo(successor);
  }

  /** The fault must outlast the run, because the measurements need time to show that it has ended too. */
  private mayBeOwnWork(now: number): boolean {
    const unreachableMs = now - (this.symptomsSince.get('unreachable') ?? now);
    return unreachableMs < lastingMs && now - this.ownWorkAt < lastingMs;
  }

  private warnOnce(topic: 'jobs' | 'run', why: string): PlacementDecision | undefined {
    if (this.warnedOf.has(topic)) return undefined;
    this.warnedOf.add(topic);
    return { kind: 'warn', why };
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

function handOverTo(successor: Successor | undefined): PlacementDecision {
  if (successor === undefined)
    return { kind: 'handOver', reason: 'network', why: 'it has lost contact with all other members' };
  const { id: to, reason } = successor;
  const why =
    reason === 'network'
      ? 'its calls to or from most members fail or are slow, while they reach each other'
      : `${to} reads from the log server much more quickly`;
  return { kind: 'handOver', reason, why, to };
}

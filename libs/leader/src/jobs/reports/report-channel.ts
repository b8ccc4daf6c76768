import type { AttemptReport } from '../ownership/attempt-report.js';
import type { LeadershipOffer } from '../placement/leadership-offer.js';

/** A message from another process to the leader: a report on its job attempts, or an offer to take over. */
export type MemberReport = AttemptReport | LeadershipOffer;

/** Carries `MemberReport` messages from other processes to the leader. They may be lost or delivered twice. */
export interface ReportChannel {
  /** Whether a message delivered to this channel also reaches a leader that is elected later. */
  readonly isDurable: boolean;
  /**
   * Sends a message to the leader. Rejects if it may not have been delivered. Resolves to `earlierLost` if the channel
   * no longer has the previous message from this process.
   */
  send(report: MemberReport): Promise<'earlierLost' | void>;
  /** Starts or stops receiving. Only a channel that the leader must read has this method and the following ones. */
  setReceiving?(isReceiving: boolean): void;
  /** Resolves when this process has received every report that was delivered to the channel before the call. */
  sync?(): Promise<void>;
  close?(): Promise<void>;
}

/** Returns `json` as a `MemberReport`, or undefined if it is invalid or of a kind from a later release. */
export function parseMemberReport(json: unknown): MemberReport | undefined {
  const { kind, term, bootId, ends, instance, jobs, canLead } = fieldsIn(json);
  if (!Number.isSafeInteger(term)) return undefined;
  const isValid =
    kind === 'attempts'
      ? isText(bootId) && Array.isArray(ends) && ends.every(isEnd)
      : kind === 'offer' &&
        isText(instance) &&
        typeof canLead === 'boolean' &&
        Array.isArray(jobs) &&
        jobs.every(isText);
  return isValid ? (json as MemberReport) : undefined;
}

function isEnd(json: unknown): boolean {
  const { name, start, outcome, endedAt, error = '', stack = '' } = fieldsIn(json);
  const { term, sequence } = fieldsIn(start);
  const isOutcome = ['done', 'failed', 'interrupted', 'notCalled'].includes(outcome as string);
  return isOutcome && [name, error, stack].every(isText) && [term, sequence, endedAt].every(Number.isFinite);
}

function isText(value: unknown): boolean {
  return typeof value === 'string' && value.length <= 1000;
}

function fieldsIn(json: unknown): Readonly<Record<string, unknown>> {
  return (json ?? {}) as Readonly<Record<string, unknown>>;
}

import { InvalidCallError } from './parse-call.js';

export interface PeerAddress {
  readonly id: string;
  readonly url: string;
}

interface MeasuredCall extends PeerAddress {
  readonly callMs?: number | undefined;
  /** Set if the latest call was refused, which no delay explains. */
  readonly isRefused?: boolean | undefined;
}

/** What one member has measured. It is both the request and the response of `POST /leader/measurements`. */
export interface Measurements extends PeerAddress {
  /** The members that the sender calls, each with the duration of its latest call if it has one. */
  readonly peers: readonly MeasuredCall[];
  /** The duration of the sender's calls to the log server, including commits. It is set only while they are slow. */
  readonly serverCallMs?: number | undefined;
  /** The duration of an empty read from the log server. It is measured only while some calls are slow. */
  readonly serverReadMs?: number | undefined;
  /**
   * Whether the sender could serve as leader, and run the leader's jobs. It checks its fitness only while the leader is
   * slow. Otherwise, in a group without a member list, it states whether its options and jobs allow it to lead.
   */
  readonly canLead: boolean;
  /** Whether the sender declares the leader's jobs. A member that may not lead omits it. */
  readonly leaderJobs?: 'declared' | 'missing' | 'unknown' | undefined;
  readonly priority: number;
}

export type MeasurementsReply =
  | { readonly kind: 'measurements'; readonly measurements: Measurements }
  /** Nothing came back. */
  | { readonly kind: 'silent' }
  /** The connection was refused or closed, or a proxy could not pass the call on. */
  | { readonly kind: 'failed' }
  /** The receiver does not take part, for example because it is another worker on the member's port. */
  | { readonly kind: 'unsupported' }
  /** The receiver is another process, or a proxy that denies the call. */
  | { readonly kind: 'rejected' };

/** The timeout of an exchange. A failed call counts as having taken this long. */
export const exchangeTimeoutMs = 3000;

/** Unknown fields are accepted, so that a later release can add some. */
export function isMeasurements(json: unknown): json is Measurements {
  const { peers, serverCallMs, serverReadMs, canLead, priority } = (json ?? {}) as Partial<Measurements>;
  return (
    isAddress(json) &&
    typeof canLead === 'boolean' &&
    typeof priority === 'number' &&
    [serverCallMs, serverReadMs].every(isOptionalDuration) &&
    Array.isArray(peers) &&
    peers.every((peer: MeasuredCall) => isAddress(peer) && isOptionalDuration(peer.callMs))
  );
}

export function parseMeasurements(json: unknown): Measurements {
  if (isMeasurements(json)) return json;
  throw new InvalidCallError("the body must contain a member's measurements");
}

function isAddress(json: unknown): boolean {
  const { id, url } = (json ?? {}) as Partial<PeerAddress>;
  return typeof id === 'string' && typeof url === 'string' && URL.canParse(url);
}

function isOptionalDuration(value: unknown): boolean {
  return value === undefined || (typeof value === 'number' && value >= 0);
}

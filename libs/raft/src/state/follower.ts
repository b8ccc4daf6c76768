import type { Member } from '../configuration.js';
import type { LogIndex, ReplicaId } from '../ids.js';
import type { OutgoingSnapshot } from './outgoing-snapshot.js';

/** An AppendEntries or InstallSnapshot request that is in flight. */
export interface InflightRequest {
  readonly requestId: number;
  readonly sentAt: number;
  readonly prevIndex: LogIndex;
  /** The index of the last entry in the request, or `prevIndex` if the request has no entries. */
  readonly lastIndex: LogIndex;
  /**
   * True if the follower had acknowledged all preceding entries when the request was sent. A conflict then means that
   * the follower has lost data.
   */
  readonly followsMatch: boolean;
}

/** The fields of a response that identify the request and the follower's log store (`StoredState.storeId`). */
export interface FromStore {
  readonly storeId?: number | undefined;
  readonly requestId: number;
}

/** One round in which a learner catches up with the leader's log. */
export interface CatchUpRound {
  /** The index that the learner must reach: the leader's last log index when this catch-up round began. */
  readonly target: number;
  readonly startedAt: number;
}

const heartbeatsRemembered = 32;
const givenUpRemembered = 32;
/**
 * However slow the follower's responses are, the retransmission timeout is at most this many times `retransmitAfterMs`.
 */
const retransmitFactorMax = 64;
const doublingsMax = 3;
const writesRemembered = 64;

/**
 * What a leader knows about one follower. The follower is in one of three states:
 *
 * - `probe`: the leader does not know where the logs match. It sends one request at a time, at `nextIndex`, until one
 *   succeeds.
 * - `replicate`: the logs match. Requests are pipelined, and `nextIndex` advances without waiting for responses.
 * - `snapshot`: the follower's next entry has been compacted. The leader sends a snapshot, one chunk at a time.
 */
export class Follower {
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  matchIndex = 0 as LogIndex;
  nextIndex: LogIndex;
  /** The requests that are in flight, oldest first. */
  inflight: InflightRequest[] = [];
  /**
   * The requests that are presumed lost, oldest first. A late response to one of them still measures the response time.
   */
  private givenUp: InflightRequest[] = [];
  /** The number of consecutive retransmission timeouts without a response. */
  private consecutiveTimeouts = 0;
  /** How long the last response took, including both network and disk time. */
  private responseTookMs = 0;
  /**
   * If true, the leader sends no more entries until all requests in flight have responses, because one arrived out of
   * order or an earlier one was lost.
   */
  isPaused = false;
  outgoingSnapshot: OutgoingSnapshot | undefined;
  /**
   * How long the follower took to acknowledge its last write. A follower that writes slowly is also slow to win an
   * election.
   */
  lastWriteTookMs = Number.POSITIVE_INFINITY;
  /** When the follower last acknowledged a write. `slowWriteAt` is that time for the last write sampled as slow. */
  lastWriteAt = Number.NEGATIVE_INFINITY;
  slowWriteAt = Number.NEGATIVE_INFINITY;
  /**
   * The writes that the follower has not acknowledged, oldest first. They are kept when requests time out and are
   * retransmitted.
   */
  private writing: { readonly lastIndex: LogIndex; readonly sentAt: number }[] = [];
  /** The commit index that was last sent to the follower. */
  commitSent = 0;

  /**
   * The follower's entry in the current configuration. It is undefined while the follower's removal is not committed.
   */
  member: Member | undefined;
  /**
   * The id of the follower's log store, which changes if it loses its data. It is undefined until the follower first
   * responds to this leader in this term.
   */
  storeId: number | undefined;
  /** The leader's latest request id when the follower first responded with its current `storeId`. */
  private sentBeforeStore = 0;
  /** The current catch-up round of a learner. See `catch-up.ts`. */
  round: CatchUpRound | undefined;
  lastRoundTookMs = Number.POSITIVE_INFINITY;

  /**
   * When the last response arrived. The initial value is the start of this leadership, which gives the follower time to
   * respond.
   */
  lastContactAt: number;
  hasResponded = false;
  /**
   * True if the follower has reconnected after a loss of contact or a process exit, and has not been sent a request
   * since. The next request checks that it still has the entries that it acknowledged.
   */
  needsCheckAfterReconnect = false;
  /** When the current period of uninterrupted contact began. It is undefined while the follower is out of contact. */
  steadySince: number | undefined;
  /**
   * The latest send time among the requests to which the follower has responded in this term. `confirmedRequestId` is
   * the highest id among them.
   */
  confirmedSentAt = Number.NEGATIVE_INFINITY;
  confirmedRequestId = 0;
  private readonly heartbeats: { readonly requestId: number; readonly sentAt: number }[] = [];

  constructor(
    readonly peer: ReplicaId,
    from: { readonly now: number; readonly nextIndex: LogIndex },
  ) {
    this.nextIndex = from.nextIndex;
    this.lastContactAt = from.now;
  }

  /** True if the follower has lost its data: its `storeId` is not the one in the configuration. See `returning.ts`. */
  get hasLostStore(): boolean {
    return this.member !== undefined && this.storeId !== undefined && this.storeId !== this.member.storeId;
  }

  /**
   * Returns whether the response may be a delayed one from a log store that the follower has since lost and replaced.
   *
   * A member has one store at a time. Once a store has responded, only that store or a later one can respond to
   * subsequent requests. If a different store responds to an earlier request, the leader cannot determine which of the
   * two is newer, and must wait for further responses.
   *
   * Store ids are compared only for equality, because they may be random or come from a clock that can go backwards.
   */
  mayBeReplaced({ storeId = 0, requestId }: FromStore): boolean {
    return this.storeId !== undefined && storeId !== this.storeId && requestId <= this.sentBeforeStore;
  }

  /**
   * Records the `storeId` of a response that passed the `mayBeReplaced` check. If the id has changed, the follower's
   * progress is reset, because its new log store may lack the entries of the previous one.
   */
  respondedFromStore({ storeId = 0 }: FromStore, lastRequestId: number): void {
    if (storeId === this.storeId) return;
    if (this.storeId !== undefined) {
      this.lostItsLog();
      this.probeAt(this.nextIndex);
    }
    this.storeId = storeId;
    this.sentBeforeStore = lastRequestId;
  }

  heartbeatSent(requestId: number, sentAt: number): void {
    if (this.heartbeats.length >= heartbeatsRemembered) this.heartbeats.shift();
    this.heartbeats.push({ requestId, sentAt });
  }

  get heartbeatsInFlight(): number {
    return this.heartbeats.length;
  }

  /**
   * Records a heartbeat response.
   *
   * @returns False if no heartbeat is waiting for this response, because it is late, duplicated or unsolicited.
   */
  heartbeatAcknowledged(requestId: number, now: number): boolean {
    const offset = this.heartbeats.findIndex((sent) => sent.requestId === requestId);
    const sent = this.heartbeats[offset];
    if (sent === undefined) return false;
    // Forget the older heartbeats too. They are lost or late, and this response supersedes theirs.
    this.heartbeats.splice(0, offset + 1);
    this.confirmed(sent, now);
    return true;
  }

  requestSent(request: InflightRequest): void {
    this.needsCheckAfterReconnect = false;
    this.inflight.push(request);
    const { prevIndex, lastIndex, sentAt } = request;
    if (lastIndex > prevIndex && this.writing.length < writesRemembered) this.writing.push({ lastIndex, sentAt });
  }

  /**
   * Removes and returns the in-flight request to which a response belongs. It returns undefined if the request is
   * unknown or has timed out. A request that timed out has been followed by a new probe, and acting on both responses
   * would move the search for the matching index in conflicting directions.
   */
  takeInflight(requestId: number, now: number): InflightRequest | undefined {
    const sent = removeRequest(this.inflight, requestId);
    if (sent !== undefined) {
      if (this.inflight.length === 0) this.isPaused = false;
      this.recordResponse(sent, now);
      return sent;
    }
    const late = removeRequest(this.givenUp, requestId);
    if (late !== undefined) this.recordResponse(late, now);
    return undefined;
  }

  private recordResponse(sent: InflightRequest, now: number): void {
    this.confirmed(sent, now);
    this.consecutiveTimeouts = 0;
    this.responseTookMs = now - sent.sentAt;
  }

  confirmed(sent: { readonly requestId: number; readonly sentAt: number }, now: number): void {
    this.lastContactAt = now;
    if (this.steadySince === undefined) {
      this.needsCheckAfterReconnect = this.hasResponded;
      this.steadySince = now;
      // The follower has reconnected, so the backoff and the response time from the outage no longer apply.
      this.consecutiveTimeouts = 0;
      this.responseTookMs = 0;
    }
    this.hasResponded = true;
    this.confirmedSentAt = Math.max(this.confirmedSentAt, sent.sentAt);
    this.confirmedRequestId = Math.max(this.confirmedRequestId, sent.requestId);
  }

  /**
   * Records that the follower's log is durable and matches the leader's log up to `index`. This also holds for a
   * response to a request that was presumed lost.
   */
  matched(index: LogIndex, now: number): void {
    this.noteWritten(index, now);
    this.matchIndex = Math.max(this.matchIndex, index) as LogIndex;
    this.nextIndex = Math.max(this.nextIndex, this.matchIndex + 1) as LogIndex;
    if (this.state === 'probe') this.state = 'replicate';
  }

  // Measures how long the follower took to write up to `index`. Writes are matched by index, not by request id, because
  // the responses of a disk that is slower than the retransmission timeout belong to retransmitted requests.
  private noteWritten(index: LogIndex, now: number): void {
    const pending = this.writing.findIndex((sent) => sent.lastIndex > index);
    const done = this.writing.splice(0, pending === -1 ? this.writing.length : pending);
    const oldest = done[0];
    if (oldest === undefined) return;
    this.lastWriteTookMs = now - oldest.sentAt;
    this.lastWriteAt = now;
  }

  /**
   * Restarts the search for the index at which the logs match. Responses to the requests in flight no longer affect the
   * search.
   */
  probeAt(nextIndex: number): void {
    this.state = 'probe';
    this.nextIndex = Math.max(nextIndex, this.matchIndex + 1, 1) as LogIndex;
    this.writing = [];
    this.stopWaiting();
  }

  /**
   * Resets the progress of a follower that has lost acknowledged entries, for example because its disk was replaced. It
   * is then treated like a new follower.
   */
  lostItsLog(): void {
    this.matchIndex = 0 as LogIndex;
    this.commitSent = 0;
    this.round = undefined;
    this.lastRoundTookMs = Number.POSITIVE_INFINITY;
    this.steadySince = undefined;
    this.outgoingSnapshot = undefined;
  }

  stopWaiting(): void {
    this.inflight = [];
    this.givenUp = [];
    this.isPaused = false;
  }

  /**
   * Handles overdue requests, which may be lost or only waiting for the follower's disk. The leader finds out by
   * probing at the index *after* them. If the follower lacks the entries, it reports a conflict immediately. If it has
   * them, it responds when they are durable. Entries that did arrive are therefore not sent twice.
   */
  timeOutInflight(): void {
    if (this.inflight.length === 0) return;
    if (this.state !== 'snapshot') {
      this.state = 'probe';
      const lastSent = Math.max(this.nextIndex - 1, ...this.inflight.map((sent) => sent.lastIndex));
      this.nextIndex = (lastSent + 1) as LogIndex;
    }
    this.consecutiveTimeouts += 1;
    const givenUp = [...this.givenUp, ...this.inflight].slice(-givenUpRemembered);
    this.stopWaiting();
    this.givenUp = givenUp;
  }

  /**
   * Handles the hint that the follower's port refuses connections. Only the first hint triggers an immediate probe.
   * Every refused request produces another hint, so probing each time would put the leader in a busy loop. Later
   * requests wait for the retransmission timeout, until the follower responds to a heartbeat.
   */
  processGone(): void {
    if (this.steadySince !== undefined) this.timeOutInflight();
    this.lostContact();
  }

  lostContact(): void {
    this.steadySince = undefined;
    this.writing = [];
  }

  /**
   * Returns the time at which the oldest request in flight is presumed lost. The timeout is `afterMs` or twice the last
   * response time, whichever is longer, and it doubles with each consecutive timeout (RFC 6298, 5.5). With a fixed
   * timeout, every request on a slow link would be sent many times.
   */
  retransmitAt(afterMs: number): number {
    const oldest = this.inflight[0];
    if (oldest === undefined) return Number.POSITIVE_INFINITY;
    const retransmitMs =
      Math.max(afterMs, 2 * this.responseTookMs) * 2 ** Math.min(this.consecutiveTimeouts, doublingsMax);
    return oldest.sentAt + Math.min(retransmitMs, retransmitFactorMax * afterMs);
  }
}

function removeRequest(requests: InflightRequest[], requestId: number): InflightRequest | undefined {
  const offset = requests.findIndex((sent) => sent.requestId === requestId);
  return offset === -1 ? undefined : requests.splice(offset, 1)[0];
}

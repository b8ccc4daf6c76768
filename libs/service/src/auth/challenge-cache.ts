import { explainRejection } from './rejection.js';
import { readChallenge } from './www-authenticate.js';

/** How to sign the retry of a call that was rejected with 401. */
export type RetrySigning =
  /** Sign the retry with the challenge from the receiver's 401 response, which is now cached. */
  | 'for_challenge'
  /** Sign with a timestamp (version 1), because the responding process does not issue challenges. */
  | 'by_time'
  /** Do not retry, because the call would be rejected again. */
  | 'none';

/** The maximum number of called processes whose authentication challenges are cached. Normally there are few. */
const receiversMax = 1024;
const reportIntervalMs = 60_000;

/** Stores the authentication challenge that each called process has issued, for signing later calls to it. */
export class ChallengeCache {
  private readonly challenges = new Map<string, string>();
  /** When each authentication failure message was last passed to `report`, in ms on the monotonic clock. */
  private readonly reportedAt = new Map<string, number>();

  constructor(
    private readonly self: string,
    /** Called with the reason why calls are permanently rejected, at most once a minute for each reason. */
    private readonly report: (message: string) => void,
  ) {}

  of(receiver: string): string | undefined {
    return this.challenges.get(receiver);
  }

  /**
   * Processes a 401 response from `receiver`, and decides how to retry.
   *
   * @param header - The response's `WWW-Authenticate` header.
   */
  learn(receiver: string, header: string): RetrySigning {
    const parsed = readChallenge(header);
    if (parsed === undefined) {
      // The 401 has no challenge. If one was cached, the receiver may have been rolled back to a release without
      // challenges. If none was, the receiver rejected a timestamp-based signature without a reason, so report that.
      if (!this.challenges.delete(receiver)) this.reportOnce(unexplainedRejection(this.self, receiver));
      return 'by_time';
    }
    const { reason, realm, challenge } = parsed;
    if (reason === 'unchallenged' || reason === 'stale' || reason === 'before_start') {
      if (this.challenges.size >= receiversMax) this.challenges.clear();
      this.challenges.set(receiver, challenge);
      return 'for_challenge';
    }
    this.reportOnce(explainRejection(reason, { sender: this.self, receiver, reached: realm }));
    return 'none';
  }

  private reportOnce(message: string): void {
    const now = performance.now();
    if (now - (this.reportedAt.get(message) ?? -Infinity) < reportIntervalMs) return;
    if (this.reportedAt.size >= receiversMax) this.reportedAt.clear();
    this.reportedAt.set(message, now);
    this.report(message);
  }
}

const unexplainedRejection = (self: string, receiver: string): string =>
  `${receiver} rejected a call from ${self} without giving a reason. If this continues, check that both use the same cluster secret and that their clocks agree.`;

import { explainRejection } from './rejection.js';
import { readChallenge } from './www-authenticate.js';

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
   * Processes a 401 response from `receiver`, and returns whether a retry with a new signature can succeed.
   *
   * @param header - The response's `WWW-Authenticate` header.
   */
  learn(receiver: string, header: string): boolean {
    const parsed = readChallenge(header);
    if (parsed === undefined) {
      // A receiver that has issued a challenge is a process of the store. Its 401 then has a cause other than the
      // signature, such as an outdated cache capability, which the caller handles.
      if (!this.challenges.has(receiver)) this.reportOnce(unexplainedRejection(this.self, receiver));
      return false;
    }
    const { reason, realm, challenge } = parsed;
    if (reason === 'unchallenged') {
      if (this.challenges.size >= receiversMax) this.challenges.clear();
      this.challenges.set(receiver, challenge);
      return true;
    }
    this.reportOnce(explainRejection(reason, { sender: this.self, receiver, reached: realm }));
    return false;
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
  `${receiver} rejected a call from ${self} without giving a reason. If this continues, check the address of ${receiver}, and any proxy in between.`;

import type { Presence, SharedLog } from '../../log-store/shared-log.js';

/** The minimum time between a follower's attempts to open the database session that shows it is alive, in ms. */
const retryMs = 5000;

/** Maintains the server session that shows other members that this process is alive, and reopens it after it ends. */
export class OwnPresence {
  private state: 'none' | 'requested' | 'held' = 'none';
  private requestedAt = -Infinity;

  constructor(
    private readonly log: SharedLog,
    private readonly changed: (presence: Presence | undefined) => void,
  ) {}

  /**
   * Reopens this member's database session if it has ended. Call it after each successful call to the log. After a
   * read, attempts are rate-limited, because a server that rejects writes ends the session with each attempt to claim
   * leadership, which would otherwise be repeated without a pause.
   */
  renew(after: 'read' | 'write', now: number): void {
    if (this.state !== 'none' || (after === 'read' && now < this.requestedAt + retryMs)) return;
    this.state = 'requested';
    this.requestedAt = now;
    this.log
      .holdPresence?.((presence) => {
        this.state = presence === undefined ? 'none' : 'held';
        this.changed(presence);
      })
      // If no session opens, followers rely on lease expiry. The member's other calls report the server's problem.
      .catch(() => (this.state = 'none'));
  }
}

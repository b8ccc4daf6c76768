import type { Presence, SharedLog } from '../../log-store/shared-log.js';

/** The minimum time between a follower's attempts to open the database session that shows it is alive, in ms. */
const retryMs = 5000;

/** Keeps open the database session that shows other members that this process is alive. */
export class OwnPresence {
  private state: 'none' | 'requested' | 'held' = 'none';
  private requestedAt = -Infinity;

  constructor(
    private readonly log: SharedLog,
    private readonly changed: (presence: Presence | undefined) => void,
  ) {}

  /**
   * Reopens the database session that shows that this member is alive. Call it after each successful log read or write.
   * After a read, reopening is rate-limited: a server that rejects writes ends the session at each attempt to claim
   * leadership, so the member would otherwise reconnect and retry in a tight loop.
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
      // Without this database session, followers detect a crash by lease expiry. Other queries report the error.
      .catch(() => (this.state = 'none'));
  }
}

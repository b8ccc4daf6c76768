import type { Presence, SharedLog } from '../../log-store/shared-log.js';

/** The minimum time between a follower's attempts, in ms. */
const retryMs = 5000;

/** Keeps this member's presence on the server, and takes a new one after it has ended. */
export class OwnPresence {
  private state: 'none' | 'requested' | 'held' = 'none';
  private requestedAt = -Infinity;

  constructor(
    private readonly log: SharedLog,
    private readonly changed: (presence: Presence | undefined) => void,
  ) {}

  /**
   * Called after each successful call to the log. Only an append permits an immediate attempt. A server that rejects
   * writes ends the presence with each claim, which would otherwise be repeated without a pause.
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
      // Without a presence, followers wait for the lease. The member's other calls report the server's problem.
      .catch(() => (this.state = 'none'));
  }
}

import { Inject, Injectable } from '@nestjs/common';
import { type Election, InjectElection, NotLeaderError, OnDeposed } from '@quorumkit/leader';
import { hasLeaderRole } from '../../leader-role/has-leader-role.js';
import { CatalogEpoch } from './catalog-epoch.js';

/** Injection token of a boolean that is `true` if other processes replicate the stock and can take over as leader. */
export const hasStandbysToken = Symbol('the catalog has stand-bys');

/**
 * Decides whether this process may act as the catalog. A catalog without standbys always may. In a group, only the
 * process that is serving as leader may return stock and renew cache leases, and a process cannot determine locally
 * that it is still the leader:
 *
 * 1. A is the leader and is paused. B is elected, waits for the leases that A granted to expire, and acknowledges a
 *    sale.
 * 2. A resumes, and finds a heartbeat and a query for that product in its sockets.
 * 3. If A responded, a cache would serve the stock from before the sale for the length of another lease.
 *
 * The process therefore confirms its leadership with a quorum after each such request has arrived. A lease starts when
 * its heartbeat is sent, which is before the confirmation and thus before any later election. The next leader's wait
 * therefore covers that lease.
 */
@Injectable()
export class CatalogLeadership {
  constructor(
    private readonly epoch: CatalogEpoch,
    @InjectElection('catalog') private readonly election: Election,
    @Inject(hasStandbysToken) readonly hasStandbys: boolean,
  ) {}

  /**
   * A cheap, local check of leadership, which may be out of date. It is sufficient for requests that write to the log,
   * because the log itself rejects a deposed leader.
   */
  get isServing(): boolean {
    return this.epoch.isOpen && (!this.hasStandbys || hasLeaderRole(this.election));
  }

  /**
   * Resolves once it is certain that this process was serving as leader at some time after the call.
   *
   * @throws `NotLeaderError`, or any other error of `Election.verifyLeader`.
   */
  async confirm(): Promise<void> {
    if (!this.hasStandbys) return;
    if (this.epoch.isOpen && (await this.election.verifyLeader()).term === this.epoch.current) return;
    throw this.notLeader();
  }

  /**
   * Stops issuing cache versions under this leader's term (`CatalogEpoch`), because the next leader uses its own term.
   * A catalog without standbys keeps using the term that its caches already know.
   */
  @OnDeposed('catalog')
  leave(): void {
    if (this.hasStandbys) this.epoch.end();
  }

  notLeader(): NotLeaderError {
    const { id, leader, leaderUrl, term } = this.election.state();
    const isOther = leader !== undefined && leader !== id && leaderUrl !== undefined;
    return new NotLeaderError(id, isOther ? { id: leader, url: leaderUrl } : undefined, term);
  }
}

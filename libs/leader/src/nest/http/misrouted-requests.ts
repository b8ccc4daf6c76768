import { HttpException } from '@nestjs/common';
import { type LeaderRef, NotLeaderError } from '../../primitives/errors/leader-errors.js';
import { toHttp } from './leader-error-response.js';
import { problemException } from './problem-details.js';

const logEveryMs = 60_000;

/** The follower that received the request, and the leader that it follows. */
interface Place {
  readonly id: string;
  readonly term: number;
  readonly leader: LeaderRef;
}

/** Builds the errors for forwarded requests that arrived at a follower, and logs each cause at most once a minute. */
export class MisroutedRequests {
  private readonly loggedAt = new Map<string, number>();

  constructor(private readonly warn: (line: string) => void) {}

  /**
   * Builds the error for a follower that was reached at the leader's address, because both announce the same URL. The
   * status is 503, because a 421 would direct the client to that URL again.
   */
  bySharedAddress({ id, leader }: Place): HttpException {
    this.log(
      'shared address',
      `@ForwardToLeader cannot reach the leader ${leader.id}: its address ${leader.url} leads to this instance (${id}), so several instances announce the same address. ` +
        'Such requests are rejected with 503, and their handlers do not run. Set LEADER_URL on each instance to an address that reaches only that instance. ' +
        'Processes that share a port on one machine need LEADER_SECRET if they use TLS',
    );
    const detail =
      "The request could not be forwarded, because the leader's address leads to another instance. Nothing was done; a retry is safe.";
    return problemException(503, detail, { code: 'NO_LEADER', definite: true });
  }

  /** Builds the error for the case that another member mistook this follower for the leader. The status is 421. */
  byOtherMember({ id, term, leader }: Place): unknown {
    this.log(
      'other member',
      `A request that was forwarded to the leader arrived at this follower (${id}) and was rejected with 421. This is expected while leadership changes. ` +
        `If it continues, check that ${leader.url} reaches only the leader ${leader.id}`,
    );
    return toHttp(new NotLeaderError(id, leader, term));
  }

  private log(cause: string, line: string): void {
    const now = performance.now();
    if (now - (this.loggedAt.get(cause) ?? -Infinity) < logEveryMs) return;
    this.loggedAt.set(cause, now);
    this.warn(line);
  }
}

import { Inject, Injectable } from '@nestjs/common';
import { callLeader } from '@toystore/cluster';
import {
  type Exchanged,
  isMissingRoute,
  type MessageClass,
  readResult,
  UnexpectedAnswerError,
  UpstreamProblemError,
} from '@toystore/contracts';
import { JsonLogger, ProblemError } from '@toystore/service';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { ORDER_GROUP, type OrderGroup } from '../nomination/nomination.module.js';
import { readFailureProblem, readRetryAfterMs } from './read-failure-problem.js';
import { requestTargetOf } from './request-target.js';

/**
 * Calls any GET route on the current leader of the order replicas. It is an extension point for the routes that a fork
 * adds, as docs/contributing/leader-route.md describes.
 */
@Injectable()
export class OrderLeader {
  constructor(
    @Inject(ORDER_GROUP) private readonly group: OrderGroup,
    private readonly logger: JsonLogger,
    @Inject(frontendConfig.KEY) private readonly config: FrontendConfig,
  ) {}

  /**
   * Calls a GET route of the leader, and returns the validated body without unknown fields. The call is retried across
   * leader changes for `ORDER_DEADLINE_MS`, so the route must not write. The global filter turns each error of this
   * method into a response for the shopper.
   *
   * @param path - The path and an optional query. Escape user text in it with `encodeURIComponent`.
   */
  async read<T extends object>(type: MessageClass<T>, path: string): Promise<T> {
    const target = requestTargetOf(path);
    const found = await callLeader(this.group, { deadlineMs: this.config.orderDeadlineMs }, (leader, options) =>
      this.group.replica(leader).get(target, options).catch(unusableOrThrow),
    ).catch((error: unknown) => Promise.reject(readFailureProblem(error)));
    if (found.kind === 'unusable') throw this.logUnusable(found.error);
    // The response is parsed after the retries. Otherwise a bug in the route would be retried until the deadline, and
    // then be reported as a missing leader.
    return this.parse(type, found);
  }

  private parse<T extends object>(type: MessageClass<T>, exchanged: Exchanged): T {
    try {
      return readResult(type, exchanged);
    } catch (error) {
      if (error instanceof UpstreamProblemError && isMissingRoute(error.problem)) {
        const { path, receiver } = exchanged.target;
        const advice = 'Upgrade the order replicas before the frontend.';
        this.logger.write('warn', `the order leader does not have this route. ${advice}`, { leader: receiver, path });
        throw new ProblemError('bad-gateway', 'The order service does not have this route. It may need an upgrade.');
      }
      if (!(error instanceof UnexpectedAnswerError)) throw error;
      // `LeaderErrorFilter` reports a full queue of reads without one of the store's problem types.
      if (error.status !== 429) throw this.logUnusable(error);
      throw new ProblemError('overloaded', 'Too many requests are waiting at the order leader. Try again.', {
        retryAfterMs: readRetryAfterMs,
      });
    }
  }

  /** The shopper's response omits the reason, so it must be in the log. Returns the error, to be thrown. */
  private logUnusable(error: UnexpectedAnswerError): UnexpectedAnswerError {
    this.logger.write('warn', 'the response of the order leader cannot be used', { why: error.message });
    return error;
  }
}

/** The transport rejects a body that is too long. A retry would receive the same body. */
function unusableOrThrow(error: unknown): { readonly kind: 'unusable'; readonly error: UnexpectedAnswerError } {
  if (error instanceof UnexpectedAnswerError) return { kind: 'unusable', error };
  throw error;
}

import type { Logger } from '@nestjs/common';
import { LeaderError, NotLeaderError, type ProposeOptions, type ReplicatedLog } from '@quorumkit/leader';
import {
  type CatalogClient,
  DeadlineExceededError,
  type Unavailable,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import type { CatalogReachability } from './catalog-reachability.js';
import type { CatalogCallOptions } from './catalog-call-options.js';
import { pause } from './pause.js';
import { retryDelayMs } from './retry-delay.js';
import type { OrderCommand, OrderCommandResult } from '../ledger/order-command.js';
import type { OrderLedger } from '../ledger/order-ledger.js';

export interface LeaderTermPorts {
  readonly ledger: OrderLedger;
  readonly log: ReplicatedLog<OrderCommand, OrderCommandResult>;
  readonly catalog: CatalogClient;
  readonly reachability: CatalogReachability;
  readonly options: CatalogCallOptions;
  readonly logger: Pick<Logger, 'log' | 'warn' | 'error'>;
  /** Called when the catalog reports that it has seen a later term than this one. */
  readonly onFenced: (term: number) => void;
}

/** The timeout of one call to the catalog, in ms, and the signal that aborts the call. */
export interface CatalogCall {
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
}

/** An error response that the catalog's client returns as a result, and that counts as a failed call. */
class ErrorResponse extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/**
 * Makes the catalog calls and log commits of one term in which this replica is the leader. This or any later leader can
 * safely repeat each of them, so a failure is retried until the term is over.
 */
export class LeaderTerm {
  constructor(
    readonly number: number,
    readonly signal: AbortSignal,
    readonly ports: LeaderTermPorts,
  ) {}

  get isOver(): boolean {
    return this.signal.aborted;
  }

  /**
   * Makes one attempt at a catalog call. Resolves to the result of `send`, or to false if the attempt failed and the
   * caller should `pause` and try again. Never rejects. `send` reports a failure in one of two ways:
   *
   * - It throws if the catalog is at fault, which counts against the catalog's reachability.
   * - It returns false if it has dealt with an unusable response itself, which leaves the reachability as it is.
   */
  async tryCall<T>(send: (call: CatalogCall) => Promise<T | false>, deadlineMs: number): Promise<T | false> {
    try {
      const result = await send({ deadlineMs, signal: this.signal });
      if (result !== false) this.onResponse();
      return result;
    } catch (error) {
      if (!this.isOver) this.onFailure(error);
      return false;
    }
  }

  /**
   * Fails the `send` of a `tryCall` whose request the catalog rejected without executing it. If the catalog has seen a
   * later term, this method calls `onFenced` and returns false. If the catalog is unavailable, it throws.
   */
  failAttempt(result: { readonly kind: 'stale_term'; readonly term: number } | Unavailable): false {
    if (result.kind === 'unavailable') throw new ErrorResponse(503, `The catalog is unavailable: ${result.detail}`);
    this.ports.onFenced(result.term);
    return false;
  }

  /**
   * Proposes the command, and retries until it is committed or the term is over.
   *
   * @param what - Describes the command in log messages, for example "3 sales".
   */
  async commit(command: OrderCommand, what: string, options: ProposeOptions = {}): Promise<void> {
    for (let failures = 1; !this.isOver; failures++) {
      try {
        await this.ports.log.propose(command, options);
        return;
      } catch (error) {
        // Retry after a `LeaderError`. If leadership is really lost, the term's abort signal ends the loop, and the
        // next leader recovers what was not committed.
        if (!(error instanceof LeaderError)) throw error;
        if (!(error instanceof NotLeaderError))
          this.ports.logger.warn(`${what} are not in the log yet: ${error.message}`);
      }
      await this.pauseAfter(failures);
    }
  }

  /** Waits before the next attempt at a catalog call. The delay grows with the catalog's consecutive failures. */
  pause(): Promise<void> {
    return this.pauseAfter(Math.max(1, this.ports.reachability.consecutiveFailures));
  }

  /** Waits for the retry delay that follows this number of consecutive failures. */
  private pauseAfter(failures: number): Promise<void> {
    return pause(retryDelayMs(failures, Math.random(), this.ports.options.retry), this.signal);
  }

  private onResponse(): void {
    const { reachability, logger } = this.ports;
    if (!reachability.isReachable) logger.log('The catalog is reachable again.');
    reachability.succeeded();
  }

  private onFailure(error: unknown): void {
    const { reachability, logger } = this.ports;
    const wasReachable = reachability.isReachable;
    if (error instanceof DeadlineExceededError) reachability.stayedSilent();
    else reachability.failed(errorStatusOf(error));
    if (!wasReachable || reachability.isReachable) return;
    const reason = error instanceof Error ? error.message : String(error);
    const until = errorStatusOf(error) === undefined ? 'responds' : 'recovers';
    logger.warn(`The catalog ${reachability.problem}, so new orders are rejected until it ${until}: ${reason}`);
  }
}

function errorStatusOf(error: unknown): number | undefined {
  if (error instanceof ErrorResponse) return error.status;
  return error instanceof UnexpectedAnswerError && error.status >= 400 ? error.status : undefined;
}

import {
  AssignmentStore,
  ConnectionFailedError,
  headerNames,
  type KeepAlive,
  productPath,
  type ShopperApi,
  StoreClient,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import { randomUUID } from 'node:crypto';
import { readFailure } from '../session/attempt-outcome.js';
import type { RetryPolicy } from '../session/retry-policy.js';
import type { SessionClock } from '../session/run-session.js';
import type { Failure } from './failure-log.js';
import type { FailureWatch } from './failure-watch.js';
import { RecordingTransport } from './recording-transport.js';
import { ShopperTransport } from './shopper-transport.js';
import { StoreUnreachableError } from './store-unreachable-error.js';

export interface ConnectorOptions {
  readonly toys: readonly string[] | undefined;
  readonly idempotencyKeys: boolean | undefined;
  readonly retry: RetryPolicy;
  readonly clock: SessionClock;
  readonly stop: AbortSignal;
}

export interface StoreConnection {
  /**
   * Identifies the store and returns the toys to shop for, or undefined if the run was interrupted first. With `failFast`,
   * a refused connection is not retried. Rejects with a {@link StoreUnreachableError}.
   */
  toys(options: { readonly failFast: boolean }): Promise<readonly string[] | undefined>;
  /** Returns the client for this project's store or a third-party one. Call it after any `toys()` has resolved. */
  store(): ShopperApi;
  isOwnStore(): boolean;
  /** Whether the last response came from a cache, or undefined if the store did not report it. */
  wasCacheHit(): boolean | undefined;
  close(): Promise<void>;
}

interface Link {
  readonly url: string;
  readonly transport: RecordingTransport;
  readonly sessionId: string;
  readonly store: () => ShopperApi;
  /** The client for the assignment's stock-trading form. */
  readonly stocks: ShopperApi;
}

/**
 * The store reported a toy as unavailable. The error carries that response, because the transport remembers only the
 * last one and other toys are requested afterwards.
 */
class UnavailableError extends Error {
  constructor(
    detail: string,
    readonly failure: Failure | undefined,
  ) {
    super(detail);
  }
}

const deadlineMs = 10_000;
const absentToy = 'no-such-toy';
const ownProblemType = 'urn:toystore:problem:';

/**
 * Connects the clients to a shop, and detects whether it is this project's or a third-party implementation. To do so,
 * it requests a toy that does not exist, and looks for this project's RFC 9457 problem type in the error response.
 */
export class StoreConnector {
  /** Undefined until the store has responded to the request that identifies it. */
  private kind: 'own' | 'other' | 'stocks' | undefined;
  private identification: Promise<void> | undefined;
  private hasServed = false;
  private readonly keepAlive: KeepAlive = { isReliable: true };

  constructor(private readonly options: ConnectorOptions) {}

  /** Whether an order with an unknown outcome may be resent. */
  get idempotencyKeys(): boolean {
    return this.options.idempotencyKeys ?? this.kind === 'own';
  }

  /** Whether the store has the assignment's stock-trading form, which has no restocks. */
  get tradesStocks(): boolean {
    return this.kind === 'stocks';
  }

  /** Creates one shopper's connection. If `failures` is given, it records the failed requests of its `store()`. */
  connect(url: string, client: string, failures?: FailureWatch): StoreConnection {
    const transport = new RecordingTransport(new ShopperTransport(url));
    const sessionId = `${client}-${randomUUID().slice(0, 8)}`;
    const own = new StoreClient(transport, { sessionId });
    const other = new AssignmentStore(transport, this.keepAlive);
    const stocks = new AssignmentStore(transport, this.keepAlive, 'stocks');
    const link: Link = {
      url,
      transport,
      sessionId,
      stocks,
      store: () => ({ own, other, stocks })[this.kind ?? 'other'],
    };
    return {
      toys: ({ failFast }) => this.findToys(link, { failFast }),
      store: () => failures?.watch(link.store(), transport) ?? link.store(),
      isOwnStore: () => this.kind === 'own',
      wasCacheHit: () => transport.wasCacheHit(),
      close: () => transport.close(),
    };
  }

  private async findToys(link: Link, { failFast }: { failFast: boolean }): Promise<readonly string[] | undefined> {
    const { retry, stop, clock, toys } = this.options;
    if (toys !== undefined && this.hasServed) return toys;
    for (let retries = 0; ; retries += 1) {
      const found = await this.tryToFindToys(link).catch((error: unknown) => {
        if (error instanceof StoreUnreachableError) throw error;
        return error as Error;
      });
      if (!(found instanceof Error)) return found;
      if (stop.aborted) return undefined;
      const isStoreAbsent = (found instanceof ConnectionFailedError && found.definite) || isAnotherServer(found);
      if (retries >= retry.retriesMax || (isStoreAbsent && failFast))
        throw new StoreUnreachableError(link.url, this.reasonOf(found), {
          cause: found,
          failure: found instanceof UnavailableError ? found.failure : link.transport.lastFailure(),
        });
      await clock.sleep(retry.retryDelayMs, stop);
    }
  }

  private async tryToFindToys(link: Link): Promise<readonly string[]> {
    await this.identify(link);
    if (this.kind === undefined) {
      // `identify` failed: the shop is down, or it cannot handle a request for an unknown toy. If it serves its toys
      // and `identify` then fails again, it is a third-party implementation.
      await this.requestToys(link);
      await this.identify(link);
      this.kind ??= 'other';
    }
    const toys = await this.requestToys(link);
    this.hasServed = true;
    return toys;
  }

  /** Detects whether the shop is this project's or a third-party one. Concurrent callers share one request. */
  private async identify({ transport, sessionId }: Link): Promise<void> {
    if (this.kind !== undefined) return;
    this.identification ??= transport
      .request({
        method: 'GET',
        path: productPath(absentToy),
        headers: { [headerNames.sessionId]: sessionId },
        deadlineMs,
        signal: this.options.stop,
      })
      .then(({ status, body }) => {
        if (body.includes(ownProblemType)) this.kind ??= 'own';
        // A 5xx does not identify the implementation, because a gateway may send it while the shop restarts.
        else if (status < 500 && status !== 408 && status !== 429) this.kind ??= 'other';
      }, readFailure)
      .then(() => (this.identification = undefined));
    await this.identification;
  }

  private async requestToys(link: Link): Promise<readonly string[]> {
    const { toys, stop: signal } = this.options;
    try {
      return await this.requestProducts(link);
    } catch (error) {
      if (toys === undefined || this.kind === 'own' || !(error instanceof StoreUnreachableError)) throw error;
      for (const toy of toys) {
        const response = await link.stocks.product(toy, { deadlineMs, signal }).catch(readFailure);
        if (response.kind !== 'product') continue;
        this.kind = 'stocks';
        return toys;
      }
      throw error;
    }
  }

  private async requestProducts({ url, store, transport }: Link): Promise<readonly string[]> {
    const { toys, stop: signal } = this.options;
    if (toys === undefined) {
      const response = await store().products({ deadlineMs, signal });
      if (response.kind === 'unavailable') throw new Error(response.detail);
      if (response.products.length === 0) throw new StoreUnreachableError(url, 'it has no products');
      return response.products.map(({ name }) => name);
    }
    let unavailable: UnavailableError | undefined;
    for (const toy of toys) {
      const response = await store().product(toy, { deadlineMs, signal });
      if (response.kind === 'product') return toys;
      if (response.kind === 'unavailable')
        unavailable ??= new UnavailableError(response.detail, transport.lastFailure());
    }
    if (unavailable !== undefined) throw unavailable;
    throw new StoreUnreachableError(url, `it has none of the toys ${toys.join(', ')}; check the spelling in --toys`, {
      failure: transport.lastFailure(),
    });
  }

  /**
   * Describes why the toys could not be fetched. It prefers the message of the error's `cause`, because the wrapping
   * error adds whether the request was sent, which does not matter for a read.
   */
  private reasonOf(error: Error): string {
    const hint = 'if it has only the three routes of the assignment, name its toys with --toys';
    const needsHint = this.options.toys === undefined && this.kind !== 'own';
    if (error instanceof UnexpectedAnswerError) {
      if (this.options.toys !== undefined) return error.message;
      const reason = `the server at that URL does not return a product list (GET /products: status ${error.status})`;
      return needsHint ? `${reason}; ${hint}` : reason;
    }
    const { code } = (error.cause ?? {}) as { readonly code?: unknown };
    if (typeof code === 'string' && code.startsWith('ERR_SSL'))
      return `it does not support HTTPS (${code}); try http://`;
    const reason = error.cause instanceof Error ? error.cause.message : error.message;
    return needsHint && this.kind === 'other' ? `GET /products failed (${reason}); ${hint}` : reason;
  }
}

/**
 * Whether the response came from a server that is not a store. A 5xx does not count, because a gateway sends that while
 * the store restarts.
 */
function isAnotherServer(error: Error): boolean {
  return error instanceof UnexpectedAnswerError && error.status < 500;
}

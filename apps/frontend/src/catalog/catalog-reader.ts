import { Inject, Injectable } from '@nestjs/common';
import {
  CallAbortedError,
  CatalogClient,
  ConnectionFailedError,
  DeadlineExceededError,
  productsMax,
  productsPerPage,
  type StockListResult,
  type StockResult,
  type Unavailable,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import { NextFlight } from './next-flight.js';

export const pagesMax = productsMax / productsPerPage;

/** The deadline of one read from the catalog. */
export const readDeadlineMs = 3000;

const unreachable: Unavailable = {
  kind: 'unavailable',
  detail: 'The catalog cannot be reached at the moment. Try again shortly.',
  retryAfterMs: undefined,
};
const timedOut: Unavailable = {
  ...unreachable,
  detail: `The catalog is slow or cannot be reached: it did not respond within ${readDeadlineMs} ms. Try again shortly.`,
};

/**
 * Reads the stock from the catalog on every call. This class does no caching.
 *
 * Each read returns a result or `unavailable` within the deadline (twice the deadline for `list`). A result is never
 * older than the call that requested it.
 */
@Injectable()
export class CatalogReader {
  /** When a read last succeeded and last failed, on the time scale of `performance.now()`. */
  succeededAt = -Infinity;
  failedAt = -Infinity;
  /**
   * The reads that have timed out in this turn of the event loop. A read that was queued behind one starts in the same
   * turn, and fails with it, so that its shoppers do not wait for a second deadline.
   */
  private readonly justTimedOut = new Set<string>();
  /** The list requests, by page number. Concurrent callers that want the same page share a request. */
  private readonly lists = new Map<number | undefined, NextFlight<StockListResult>>();

  constructor(@Inject(CatalogClient) private readonly catalog: Pick<CatalogClient, 'getProduct' | 'listProducts'>) {}

  product(name: string): Promise<StockResult> {
    return this.query(`product ${name}`, (remainingMs) => this.catalog.getProduct(name, { deadlineMs: remainingMs }));
  }

  /** The catalog's response for a product that does not exist; undefined if it exists or the catalog is unavailable. */
  async absenceOf(name: string): Promise<Extract<StockResult, { kind: 'absent' }> | undefined> {
    try {
      const response = await this.product(name);
      return response.kind === 'absent' ? response : undefined;
    } catch (error) {
      // The caller only wants a "did you mean" suggestion for a rejected order, so this error must not fail its
      // request.
      if (error instanceof UnexpectedAnswerError) return undefined;
      throw error;
    }
  }

  /** @param page from 1 to {@link pagesMax}; if omitted, all products are returned */
  list(page?: number): Promise<StockListResult> {
    const known = this.lists.get(page);
    if (known !== undefined) return known.run();
    const flights = new NextFlight(() =>
      this.query(`page ${page}`, (remainingMs) => this.catalog.listProducts({ page, deadlineMs: remainingMs })),
    );
    this.lists.set(page, flights);
    return flights.run();
  }

  private async query<T extends { readonly kind: string }>(
    key: string,
    request: (remainingMs: number) => Promise<T>,
  ): Promise<T | Unavailable> {
    if (this.justTimedOut.has(key)) return timedOut;
    let result: T | Unavailable = unreachable;
    try {
      return (result = await this.send(request));
    } finally {
      this[result.kind === 'unavailable' ? 'failedAt' : 'succeededAt'] = performance.now();
      if (result === timedOut) {
        this.justTimedOut.add(key);
        setImmediate(() => this.justTimedOut.delete(key));
      }
    }
  }

  private async send<T>(request: (remainingMs: number) => Promise<T>): Promise<T | Unavailable> {
    const deadline = performance.now() + readDeadlineMs;
    try {
      return await request(readDeadlineMs).catch((error: unknown) => {
        // A keep-alive connection that was closed by a restart of the catalog only fails when it is next used, so the
        // request is retried once. A refused connection is a definite failure and is not retried.
        if (error instanceof ConnectionFailedError && !error.definite) return request(deadline - performance.now());
        throw error;
      });
    } catch (error) {
      if (error instanceof DeadlineExceededError) return timedOut;
      if (error instanceof ConnectionFailedError || error instanceof CallAbortedError) return unreachable;
      throw error;
    }
  }
}

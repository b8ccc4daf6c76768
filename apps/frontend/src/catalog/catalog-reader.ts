import {
  CallAbortedError,
  type CatalogClient,
  ConnectionFailedError,
  DeadlineExceededError,
  type ProductName,
  productsMax,
  productsPerPage,
  type StockListResult,
  type StockResult,
  type Unavailable,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import { NextFlight } from './next-flight.js';

/** The maximum number of pages in the product list. */
export const pagesMax = productsMax / productsPerPage;

export interface CatalogReaderOptions {
  /** The deadline of one request to the catalog, in ms. A caller of `list` may wait for two requests. */
  readonly deadlineMs: number;
}

/**
 * Reads the stock from the catalog on every call. This class does no caching.
 *
 * Each read returns a result or `unavailable` within the deadline (twice the deadline for `list`). A result is never
 * older than the call that requested it.
 */
export class CatalogReader {
  private readonly deadlineMs: number;
  /** The list requests, by page number. Concurrent callers that want the same page share a request. */
  private readonly lists = new Map<number | undefined, NextFlight<StockListResult>>();

  constructor(
    private readonly catalog: Pick<CatalogClient, 'getProduct' | 'listProducts'>,
    { deadlineMs }: CatalogReaderOptions,
  ) {
    this.deadlineMs = deadlineMs;
  }

  /** @param signal aborts the request before its deadline */
  product(name: ProductName, signal?: AbortSignal): Promise<StockResult> {
    return this.query((remainingMs) => this.catalog.getProduct(name, { deadlineMs: remainingMs, signal }));
  }

  /** The catalog's response for a product that does not exist; undefined if it exists or the catalog is unavailable. */
  async absenceOf(name: string): Promise<Extract<StockResult, { kind: 'absent' }> | undefined> {
    try {
      const response = await this.query((remainingMs) => this.catalog.getProduct(name, { deadlineMs: remainingMs }));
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
      this.query((remainingMs) => this.catalog.listProducts({ page, deadlineMs: remainingMs })),
    );
    this.lists.set(page, flights);
    return flights.run();
  }

  private async query<T>(request: (remainingMs: number) => Promise<T>): Promise<T | Unavailable> {
    const deadline = performance.now() + this.deadlineMs;
    try {
      return await request(this.deadlineMs).catch((error: unknown) => {
        // A keep-alive connection that was closed by a restart of the catalog only fails when it is next used, so the
        // request is retried once. A refused connection is a definite failure and is not retried.
        if (error instanceof ConnectionFailedError && !error.definite) return request(deadline - performance.now());
        throw error;
      });
    } catch (error) {
      if (
        error instanceof ConnectionFailedError ||
        error instanceof DeadlineExceededError ||
        error instanceof CallAbortedError
      ) {
        return {
          kind: 'unavailable',
          detail: 'The catalog cannot be reached at the moment. Try again shortly.',
          retryAfterMs: undefined,
        };
      }
      throw error;
    }
  }
}

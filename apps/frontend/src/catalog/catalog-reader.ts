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

/** Most pages that a catalog can have. */
export const pagesMax = productsMax / productsPerPage;

export interface CatalogReaderOptions {
  /** How long one question to the catalog may take, ms. A caller of `list` may wait for two of them. */
  readonly deadlineMs: number;
}

/**
 * The stock, read from the catalog every time it is asked for; caching happens elsewhere.
 *
 * Promise: an answer or `unavailable` within the deadline (twice the deadline for `list`), never older than the
 * question.
 */
export class CatalogReader {
  private readonly deadlineMs: number;
  /** By page: a page is asked for once, however many want it. */
  private readonly lists = new Map<number | undefined, NextFlight<StockListResult>>();

  constructor(
    private readonly catalog: Pick<CatalogClient, 'getProduct' | 'listProducts'>,
    { deadlineMs }: CatalogReaderOptions,
  ) {
    this.deadlineMs = deadlineMs;
  }

  /** @param signal gives the question up early */
  product(name: ProductName, signal?: AbortSignal): Promise<StockResult> {
    return this.ask((remainingMs) => this.catalog.getProduct(name, { deadlineMs: remainingMs, signal }));
  }

  /** The catalog's response for a product that does not exist; undefined if it exists or the catalog is unavailable. */
  async absenceOf(name: string): Promise<Extract<StockResult, { kind: 'absent' }> | undefined> {
    try {
      const answer = await this.ask((remainingMs) => this.catalog.getProduct(name, { deadlineMs: remainingMs }));
      return answer.kind === 'absent' ? answer : undefined;
    } catch (error) {
      // The order's own answer is known and does not depend on a hint.
      if (error instanceof UnexpectedAnswerError) return undefined;
      throw error;
    }
  }

  /** @param page from 1 to {@link pagesMax}; without one, everything */
  list(page?: number): Promise<StockListResult> {
    const known = this.lists.get(page);
    if (known !== undefined) return known.run();
    const flights = new NextFlight(() =>
      this.ask((remainingMs) => this.catalog.listProducts({ page, deadlineMs: remainingMs })),
    );
    this.lists.set(page, flights);
    return flights.run();
  }

  private async ask<T>(question: (remainingMs: number) => Promise<T>): Promise<T | Unavailable> {
    const deadline = performance.now() + this.deadlineMs;
    try {
      return await question(this.deadlineMs).catch((error: unknown) => {
        // A kept-alive connection that the catalog's restart ended is only noticed when it is used. Once: a refused
        // connection is the truth.
        if (error instanceof ConnectionFailedError && !error.definite) return question(deadline - performance.now());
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

import { Inject, Injectable } from '@nestjs/common';
import {
  CallAbortedError,
  CatalogClient,
  ConnectionFailedError,
  type CurrencyResult,
  DeadlineExceededError,
  type ListCallOptions,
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

/**
 * For this long after a read has timed out, reads of the same data have this deadline instead. Shoppers whose read was
 * queued behind the first then do not wait for two full deadlines.
 */
const shortDeadlineMs = 250;

type CatalogRequest<T> = (deadlineMs: number) => Promise<T>;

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
 * Each read returns a result or `unavailable` within the deadline (twice the deadline for `currency`). A
 * result is never older than the call that requested it.
 */
@Injectable()
export class CatalogReader {
  /** The keys of the reads that have timed out in the last `shortDeadlineMs`. */
  private readonly timedOutKeys = new Set<string>();
  private readonly currencies = new NextFlight(() =>
    this.read('currency', (deadlineMs) => this.catalog.getCurrency({ deadlineMs })),
  );

  constructor(
    @Inject(CatalogClient) private readonly catalog: Pick<CatalogClient, 'getProduct' | 'listProducts' | 'getCurrency'>,
  ) {}

  product(name: string): Promise<StockResult> {
    return this.read(`product ${name}`, (deadlineMs) => this.catalog.getProduct(name, { deadlineMs }));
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

  list({ page, knownTag }: Pick<ListCallOptions, 'page' | 'knownTag'>): Promise<StockListResult> {
    return this.read(`page ${page}`, (deadlineMs) => this.catalog.listProducts({ page, knownTag, deadlineMs }));
  }

  currency(): Promise<CurrencyResult> {
    return this.currencies.run();
  }

  /** @param key identifies what is read, so that a timeout affects only other reads of the same data */
  private async read<T extends { readonly kind: string }>(
    key: string,
    request: CatalogRequest<T>,
  ): Promise<T | Unavailable> {
    const hasJustTimedOut = this.timedOutKeys.has(key);
    try {
      return await sendWithRetry(request, hasJustTimedOut ? shortDeadlineMs : readDeadlineMs);
    } catch (error) {
      if (error instanceof DeadlineExceededError) {
        if (!hasJustTimedOut) this.noteTimeout(key);
        return timedOut;
      }
      if (error instanceof ConnectionFailedError || error instanceof CallAbortedError) return unreachable;
      throw error;
    }
  }

  private noteTimeout(key: string): void {
    this.timedOutKeys.add(key);
    setTimeout(() => this.timedOutKeys.delete(key), shortDeadlineMs).unref();
  }
}

/**
 * A keep-alive connection that was closed by a restart of the catalog only fails when it is next used, so the request
 * is retried once, within the same deadline. A refused connection is a definite failure and is not retried.
 */
async function sendWithRetry<T>(request: CatalogRequest<T>, deadlineMs: number): Promise<T> {
  const deadline = performance.now() + deadlineMs;
  try {
    return await request(deadlineMs);
  } catch (error) {
    if (error instanceof ConnectionFailedError && !error.definite) return request(deadline - performance.now());
    throw error;
  }
}

import { describeFailedRequest } from '@toystore/report';
import { excerpt } from '../report/printable.js';
import type { Failure } from './failure-log.js';

/** The product list could not be fetched, so the client did not start shopping. */
export class StoreUnreachableError extends Error {
  override readonly name = 'StoreUnreachableError';
  readonly code = 'STORE_UNREACHABLE';
  readonly definite = true;
  readonly url: string;

  constructor(url: string, detail: string, options?: ErrorOptions & { readonly failure?: Failure | undefined }) {
    const failure = options?.failure;
    const response =
      failure === undefined || failure.body === null ? [] : describeFailedRequest({ ...failure, count: 1 });
    super(
      [
        `No store serves products at ${url}: ${excerpt(detail).replace(/\.$/, '')}. Nothing was ordered. Start a store (npm start), or pass its URL with --url.`,
        ...response,
      ].join('\n  '),
      options,
    );
    this.url = url;
  }
}
